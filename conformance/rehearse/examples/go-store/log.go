package main

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/binary"
	"hash/crc32"
	"io"
	"log"
	"os"
	"path/filepath"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// replicaLog is the log of a replica: in memory for Raft, and in a file for the next start. It is never compacted, so there are no snapshots.
type replicaLog struct {
	*raft.MemoryStorage
	members []uint64
	file    *os.File
	cipher  cipher.AEAD
	cutover uint64 // index of the cutover entry in this log, committed or not; 0: there is none
}

func openLog(dir string, key []byte, members []uint64) *replicaLog {
	block, err := aes.NewCipher(key)
	check(err)
	aead, err := cipher.NewGCM(block)
	check(err)
	check(os.MkdirAll(dir, 0o700))
	file, err := os.OpenFile(filepath.Join(dir, "log"), os.O_RDWR|os.O_CREATE, 0o600)
	check(err)
	l := &replicaLog{MemoryStorage: raft.NewMemoryStorage(), members: members, file: file, cipher: aead}
	size := int64(0)
	for record := l.read(); record != nil; record = l.read() {
		l.remember(raftpb.HardState{Term: record.Term, Vote: record.Vote, Commit: record.Commit}, record.Entries)
		size, err = file.Seek(0, io.SeekCurrent)
		check(err)
	}
	// Drop a torn last record. It was never acknowledged.
	check(file.Truncate(size))
	_, err = file.Seek(size, io.SeekStart)
	check(err)
	return l
}

// InitialState tells Raft who the members are. They never change.
func (l *replicaLog) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	state, _, err := l.MemoryStorage.InitialState()
	return state, raftpb.ConfState{Voters: l.members}, err
}

func (l *replicaLog) last() uint64 {
	index, _ := l.LastIndex() // in memory, it does not fail
	return index
}

// remember adds entries to the log in memory, and finds the cutover entry among them. Every replica does this before
// the entry is committed, since the next leader must encrypt what follows it.
func (l *replicaLog) remember(state raftpb.HardState, entries []raftpb.Entry) {
	if !raft.IsEmptyHardState(state) {
		check(l.SetHardState(state))
	}
	check(l.Append(entries))
	for _, entry := range entries {
		if entry.Index <= l.cutover {
			l.cutover = 0 // another leader has truncated the cutover entry
		}
		if l.cutover == 0 && string(entry.Data) == opCutover {
			l.cutover = entry.Index
		}
	}
}

// encrypted says whether the entry at an index is encrypted. The log decides, and it is the same on all replicas.
func (l *replicaLog) encrypted(index uint64) bool {
	return l.cutover != 0 && index > l.cutover
}

// encode returns the bytes of an entry. The nonce is random: a counter would repeat itself after a backup was restored.
func (l *replicaLog) encode(index uint64, op string) []byte {
	if !l.encrypted(index) {
		return []byte(op)
	}
	nonce := make([]byte, l.cipher.NonceSize())
	_, err := rand.Read(nonce)
	check(err)
	return l.cipher.Seal(nonce, nonce, []byte(op), place(index))
}

func (l *replicaLog) decode(entry raftpb.Entry) string {
	if !l.encrypted(entry.Index) {
		return string(entry.Data)
	}
	if size := l.cipher.NonceSize(); len(entry.Data) > size {
		if op, err := l.cipher.Open(nil, entry.Data[:size], entry.Data[size:], place(entry.Index)); err == nil {
			return string(op)
		}
	}
	log.Fatalf("entry %d: expected an encrypted entry, got one that the key does not open", entry.Index)
	return ""
}

// place binds an encrypted entry to its index.
func place(index uint64) []byte {
	return binary.BigEndian.AppendUint64(nil, index)
}

// save writes the hard state and the entries, and fsyncs them. Each record is a length, a checksum, and a Raft message,
// which has all the needed fields.
func (l *replicaLog) save(state raftpb.HardState, entries []raftpb.Entry) {
	if raft.IsEmptyHardState(state) && len(entries) == 0 {
		return
	}
	l.remember(state, entries)
	body, err := (&raftpb.Message{Term: state.Term, Vote: state.Vote, Commit: state.Commit, Entries: entries}).Marshal()
	check(err)
	head := binary.BigEndian.AppendUint32(nil, uint32(len(body)))
	_, err = l.file.Write(append(binary.BigEndian.AppendUint32(head, crc32.ChecksumIEEE(body)), body...))
	check(err)
	check(l.file.Sync())
}

// read returns the next record, or nil if it is missing or torn.
func (l *replicaLog) read() *raftpb.Message {
	var head [8]byte
	if _, err := io.ReadFull(l.file, head[:]); err != nil {
		return nil
	}
	body, err := io.ReadAll(io.LimitReader(l.file, int64(binary.BigEndian.Uint32(head[:4]))))
	record := &raftpb.Message{}
	if err != nil || crc32.ChecksumIEEE(body) != binary.BigEndian.Uint32(head[4:]) || record.Unmarshal(body) != nil {
		return nil
	}
	return record
}
