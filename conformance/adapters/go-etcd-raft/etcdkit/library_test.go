//go:build !raft36

package etcdkit

import (
	"testing"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// These tests show why this package is a stand-in: no message makes the library take these steps of the suite.

type realNode struct {
	*raft.RawNode
	storage  *raft.MemoryStorage
	applied  uint64
	restored bool
}

var three = &raftpb.ConfState{Voters: []uint64{1, 2, 3}}

// follower has applied entry 1, and has entry 2 of term 1. Each Ready has one committed entry at most.
func follower() *realNode {
	l := &realNode{storage: raft.NewMemoryStorage(), applied: 1}
	_ = l.storage.ApplySnapshot(snapshotAt(1))
	l.RawNode, _ = raft.NewRawNode(&raft.Config{ID: 1, Storage: l.storage, ElectionTick: 10, HeartbeatTick: 1,
		MaxInflightMsgs: 8, MaxCommittedSizePerReady: 1, Logger: silent})
	l.append("first")
	return l
}

func snapshotAt(index uint64) *raftpb.Snapshot {
	var rd raft.Ready
	setSnapshot(&rd, index, 1, three, nil)
	return rd.Snapshot
}

func (l *realNode) append(data string) {
	e := entryOf(cutcheck.LogEntry{Index: 2, Term: 1, Data: []byte(data)})
	one := new(uint64(1))
	l.receive(raftpb.MsgApp, 1, &raftpb.Message{Index: one, LogTerm: one, Entries: []*raftpb.Entry{e}})
}

func (l *realNode) receive(kind raftpb.MessageType, term uint64, m *raftpb.Message) {
	m.Type, m.Term, m.From, m.To = &kind, &term, new(uint64(2)), new(uint64(1))
	for _ = l.Step(m); l.HasReady(); {
		rd := l.Ready()
		_ = l.storage.Append(rd.Entries)
		l.applied += uint64(len(rd.CommittedEntries))
		l.restored = l.restored || !raft.IsEmptySnap(rd.Snapshot)
		l.Advance(rd)
	}
}

func TestANewLeaderCannotStopBeforeItsNoOp(t *testing.T) {
	l := follower()
	_ = l.Campaign()
	l.receive(raftpb.MsgVoteResp, 2, &raftpb.Message{})
	l.receive(raftpb.MsgAppResp, 2, &raftpb.Message{Index: new(uint64(2))})
	before := l.applied
	l.receive(raftpb.MsgAppResp, 2, &raftpb.Message{Index: new(uint64(3))})
	if before != 1 || l.applied != 3 {
		t.Fatalf("expected the applied index to go from 1 to 3, got %d and %d", before, l.applied)
	}
}

func TestAnEntryOfTheSameTermIsNotReplaced(t *testing.T) {
	l := follower()
	l.append("second")
	if entries, _ := l.storage.Entries(2, 3, 1); string(entries[0].GetData()) != "first" {
		t.Fatal("it was replaced")
	}
}

func TestASnapshotOfAnEntryInTheLogIsNotInstalled(t *testing.T) {
	l := follower()
	l.receive(raftpb.MsgSnap, 1, &raftpb.Message{Snapshot: snapshotAt(2)})
	if l.restored || l.applied != 2 {
		t.Fatal("expected the entry in place of the snapshot")
	}
}
