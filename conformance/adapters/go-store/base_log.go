package main

import (
	"bytes"
	"encoding/binary"
	"slices"

	cutcheck "cutcheck/adapters/go-kit"
)

type entry = cutcheck.LogEntry

// raftLog holds the entries after the last compaction.
type raftLog struct {
	Identity      string
	SnapshotIndex uint64
	SnapshotTerm  uint64
	Entries       []entry
}

func (l raftLog) firstIndex() uint64    { return l.SnapshotIndex + 1 }
func (l raftLog) lastIndex() uint64     { return l.SnapshotIndex + uint64(len(l.Entries)) }
func (l raftLog) at(index uint64) entry { return l.Entries[index-l.firstIndex()] }

// between returns those entries in (after, through] that the log has.
func (l raftLog) between(after, through uint64) []entry {
	after, through = max(after, l.SnapshotIndex), min(through, l.lastIndex())
	if after >= through {
		return nil
	}
	return l.Entries[after-l.SnapshotIndex : through-l.SnapshotIndex]
}

func (l raftLog) term(index uint64) uint64 {
	if index == l.SnapshotIndex {
		return l.SnapshotTerm
	}
	return uint64(l.at(index).Term)
}

// compacted returns the log after a snapshot. Later entries stay if they continue it.
func (l raftLog) compacted(index, term uint64) raftLog {
	var rest []entry
	if index <= l.lastIndex() && l.term(index) == term {
		rest = l.between(index, l.lastIndex())
	}
	l.SnapshotIndex, l.SnapshotTerm, l.Entries = index, term, rest
	return l
}

// Append replaces the log from the first new index on (base/log-append).
func (n *node) Append(entries []entry) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.halted {
		return errHalted
	}
	for i, e := range entries {
		if uint64(entries[0].Index) > n.log.lastIndex()+1 || e.Index != entries[0].Index+cutcheck.U64(i) {
			return errLogGap
		}
	}
	for len(entries) > 0 && uint64(entries[0].Index) <= max(n.commit, n.state.Applied) {
		if index := uint64(entries[0].Index); index >= n.log.firstIndex() && !sameEntry(entries[0], n.log.at(index)) {
			return errLogCommitted
		}
		entries = entries[1:]
	}
	if len(entries) == 0 {
		return nil
	}
	log := n.log
	log.Entries = append(slices.Clip(log.between(0, uint64(entries[0].Index)-1)), entries...)
	if err := n.saveLog(log); err != nil {
		return n.halt(err)
	}
	return nil
}

func sameEntry(a, b entry) bool {
	return a.Term == b.Term && a.Type == b.Type && bytes.Equal(a.Data, b.Data)
}

// Commit raises the commit index, which is volatile.
func (n *node) Commit(index uint64) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.halted:
		return errHalted
	case index > n.log.lastIndex():
		return errCommitBeyondLog
	}
	n.commit = max(n.commit, index)
	return nil
}

func (n *node) saveLog(log raftLog) error {
	if err := n.disk.save(logFile, log); err != nil {
		return err
	}
	n.log = log
	return nil
}

const (
	proposalVersion    = 1
	proposalHeaderSize = 9
)

func encodeProposal(id uint64, payload []byte) []byte {
	return append(binary.BigEndian.AppendUint64([]byte{proposalVersion}, id), payload...)
}

// decodeProposal reports false for no-ops, membership changes and data that is no proposal.
func decodeProposal(e entry) (id uint64, payload []byte, ok bool) {
	if e.Type != "normal" || len(e.Data) < proposalHeaderSize || e.Data[0] != proposalVersion {
		return 0, nil, false
	}
	return binary.BigEndian.Uint64(e.Data[1:]), e.Data[proposalHeaderSize:], true
}
