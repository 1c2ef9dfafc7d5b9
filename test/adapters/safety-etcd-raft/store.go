// A store with the main loop of the library's documentation. It seals its whole storage into one file.
// -variant chooses another way to use the library, or a bug.
package main

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"io"
	"log"
	"math"
	"os"
	"path/filepath"
	"sync"

	"example.com/store/cutcheck"
	"example.com/store/glue"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

var variant = flag.String("variant", "", "")

func main() {
	flag.Parse()
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	adapter := glue.Adapter("etcd-raft-store", open)
	adapter.Encryption, adapter.EncryptsState, adapter.EncryptsBelowRaft = cutcheck.Always, true, true
	adapter.Syncs = syncs()
	cutcheck.Main(adapter)
}

func syncs() bool { return *variant == "must-sync" || *variant == "syncs-only-entries" }

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

type file struct {
	Hard     raftpb.HardState
	Snapshot raftpb.Snapshot
	Entries  []raftpb.Entry
	// The state machine, for the variant "applied-index".
	Values  map[string]string
	Applied uint64
}

// A command is numbered within one run of one node.
type command struct {
	Run, Key, Value string
	Number          int
}

type store struct {
	*glue.Node
	cutcheck.NoCutover
	raft    raft.Node
	storage *raft.MemoryStorage
	aead    cipher.AEAD
	path    string
	run     string
	// order is held across Propose by the variant "lock". The main loop takes it too.
	order    sync.Mutex
	proposed int
	numbers  map[string]int
	applied  uint64
	// installed is the last snapshot that the store has not taken itself.
	installed raftpb.Snapshot

	mutex   sync.Mutex
	values  map[string]string
	waiting map[string]chan error
}

func open(start cutcheck.NodeContext) (cutcheck.Node, error) {
	s := &store{
		storage: raft.NewMemoryStorage(), aead: must(cipher.NewGCM(must(aes.NewCipher(start.MasterKey)))),
		path: filepath.Join(start.Directory, "raft"), run: string(must(json.Marshal(random()))),
		numbers: map[string]int{}, values: map[string]string{}, waiting: map[string]chan error{},
	}
	if err := s.load(); err != nil {
		return nil, err
	}
	library, err := glue.NewRaft(start, &raft.Config{
		ID: 1, ElectionTick: 10, HeartbeatTick: 1, MaxInflightMsgs: 1, Storage: s.storage,
	})
	if err != nil {
		return nil, err
	}
	s.raft = library
	s.Node = library.Node(s.loop)
	return s, nil
}

func random() []byte {
	bytes := make([]byte, 12)
	must(rand.Read(bytes))
	return bytes
}

func (s *store) load() error {
	sealed, err := os.ReadFile(s.path)
	if os.IsNotExist(err) {
		if *variant == "bootstrap" {
			s.restore(raftpb.Snapshot{Data: []byte("{}"), Metadata: raftpb.SnapshotMetadata{Index: 1, Term: 1}})
		}
		return nil
	}
	plain, err := s.aead.Open(nil, sealed[:12], sealed[12:], nil)
	if err != nil {
		return err
	}
	var f file
	check(json.Unmarshal(plain, &f))
	s.restore(f.Snapshot)
	if *variant == "applied-index" {
		s.values, s.applied = f.Values, f.Applied
	}
	if *variant != "loses-commit" {
		check(s.storage.SetHardState(f.Hard))
	} else if f.Hard.Term > 0 {
		check(s.storage.SetHardState(raftpb.HardState{Term: f.Hard.Term}))
	}
	return s.storage.Append(f.Entries)
}

func (s *store) save(ready raft.Ready) {
	f := file{Snapshot: must(s.storage.Snapshot())}
	f.Hard, _, _ = s.storage.InitialState()
	switch *variant {
	case "applied-index":
		f.Values, f.Applied = s.values, s.applied
	case "log-only":
		f.Snapshot = s.installed
	case "late-commit":
		f.Snapshot, f.Hard.Commit = s.installed, s.installed.Metadata.Index
	case "loses-term":
		f.Hard.Term, f.Hard.Vote = 0, 0
	case "loses-vote":
		f.Hard.Vote = 0
	case "changes-vote":
		f.Hard.Vote = 2
	case "follower-votes":
		if f.Hard.Vote == 0 {
			f.Hard.Vote = 2
		}
	}
	if last := must(s.storage.LastIndex()); last > f.Snapshot.Metadata.Index {
		f.Entries = must(s.storage.Entries(f.Snapshot.Metadata.Index+1, last+1, math.MaxUint64))
	}
	if *variant == "loses-log" {
		f.Entries, f.Hard.Commit = nil, f.Snapshot.Metadata.Index
	}
	nonce := random()
	sealed := s.aead.Seal(nonce, nonce, must(json.Marshal(f)), nil)
	if !syncs() {
		check(os.WriteFile(s.path, sealed, 0o600))
		return
	}
	check(os.WriteFile(s.path+".tmp", sealed, 0o600))
	fsync(s.path + ".tmp")
	check(os.Rename(s.path+".tmp", s.path))
	hasData := len(ready.Entries) > 0 || !raft.IsEmptySnap(ready.Snapshot)
	if hasData || ready.MustSync && *variant == "must-sync" {
		fsync(filepath.Dir(s.path))
	}
}

func fsync(path string) {
	opened := must(os.Open(path))
	check(errors.Join(opened.Sync(), opened.Close()))
}

func (s *store) restore(snapshot raftpb.Snapshot) {
	if !raft.IsEmptySnap(snapshot) {
		check(s.storage.ApplySnapshot(snapshot))
		check(json.Unmarshal(snapshot.Data, &s.values))
		s.installed, s.applied = snapshot, snapshot.Metadata.Index
	}
}

func (s *store) loop(ctx context.Context) error {
	defer s.raft.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case ready := <-s.raft.Ready():
			if *variant == "fails" && len(ready.CommittedEntries) > 0 {
				return errors.New("the disk is full")
			}
			s.order.Lock()
			s.order.Unlock()
			s.checkContract(ready)
			s.handle(ready)
			s.raft.Advance()
		}
	}
}

// checkContract panics at a Ready that the library would not produce.
func (s *store) checkContract(ready raft.Ready) {
	before, _, _ := s.storage.InitialState()
	after, isNew := before, !raft.IsEmptyHardState(ready.HardState)
	if isNew {
		after = ready.HardState
	}
	committed := ready.CommittedEntries
	wins := ready.SoftState != nil && ready.RaftState == raft.StateLeader
	for what, broken := range map[string]bool{
		"an unchanged HardState":      isNew && after == before,
		"a HardState that falls":      after.Term < before.Term || after.Commit < before.Commit,
		"a wrong MustSync":            ready.MustSync != raft.MustSync(after, before, len(ready.Entries)),
		"a victory without its no-op": wins && (len(ready.Entries) != 1 || ready.Entries[0].Data != nil),
		"a victory without its vote":  wins && after.Vote != 1,
		"a snapshot beyond commit":    ready.Snapshot.Metadata.Index > after.Commit,
		"an entry beyond the term":    len(ready.Entries) > 0 && ready.Entries[0].Term > after.Term,
		"an apply beyond commit":      len(committed) > 0 && committed[0].Index > after.Commit,
	} {
		if broken {
			panic(what)
		}
	}
}

func (s *store) handle(ready raft.Ready) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.restore(ready.Snapshot)
	if !raft.IsEmptyHardState(ready.HardState) {
		check(s.storage.SetHardState(ready.HardState))
	}
	check(s.storage.Append(ready.Entries))
	for _, entry := range ready.CommittedEntries {
		if entry.Index <= s.applied {
			continue
		}
		s.applied = entry.Index
		s.apply(entry)
		if entry.Index%2 == 0 {
			must(s.storage.CreateSnapshot(entry.Index, nil, must(json.Marshal(s.values))))
		}
	}
	s.save(ready)
	for _, state := range ready.ReadStates {
		s.answer(string(state.RequestCtx), nil)
	}
	if ready.SoftState != nil && ready.RaftState != raft.StateLeader {
		for request := range s.waiting {
			s.answer(request, errors.New("not the leader"))
		}
	}
}

func (s *store) apply(entry raftpb.Entry) {
	if entry.Data == nil {
		return
	}
	var c command
	check(json.Unmarshal(entry.Data, &c))
	if *variant == "lock" && c.Number < s.numbers[c.Run] {
		panic("an entry has overtaken one whose Propose had returned")
	}
	s.numbers[c.Run], s.values[c.Key] = c.Number, c.Value
	s.answer(string(entry.Data), nil)
}

func (s *store) answer(request string, err error) {
	if done, waits := s.waiting[request]; waits {
		done <- err
		delete(s.waiting, request)
	}
}

// send calls Propose or ReadIndex. The function that it returns waits for the main loop's answer.
func (s *store) send(ctx context.Context, call func(context.Context, []byte) error, request []byte) func() error {
	done := make(chan error, 2)
	s.mutex.Lock()
	s.waiting[string(request)] = done
	s.mutex.Unlock()
	if err := call(ctx, request); err != nil {
		done <- err
	}
	return func() error {
		select {
		case err := <-done:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (s *store) Write(ctx context.Context, key, value string) error {
	if s.raft.Status().RaftState != raft.StateLeader {
		return errors.New("not the leader")
	}
	if *variant == "read-index" {
		if err := s.send(ctx, s.raft.ReadIndex, random())(); err != nil {
			return err
		}
	}
	s.order.Lock()
	s.proposed++
	data := must(json.Marshal(command{s.run, key, value, s.proposed}))
	if *variant != "lock" {
		s.order.Unlock()
		return s.send(ctx, s.raft.Propose, data)()
	}
	wait := s.send(ctx, s.raft.Propose, data)
	s.order.Unlock()
	return wait()
}

func (s *store) Read(key string) (string, bool, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	value, found := s.values[key]
	return value, found, nil
}
