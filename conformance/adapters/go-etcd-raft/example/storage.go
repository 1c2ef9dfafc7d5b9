package main

import (
	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

const voteFile = "vote"

// storage shows the node's own log as a raft.Storage, and adds term and vote.
type storage struct {
	node    *node
	members *raftpb.ConfState
	vote    vote
}

type vote struct{ Term, For uint64 }

// A view stays valid, since the node replaces its log and never edits it.
type view struct {
	raftLog
	applied uint64
	halted  bool
}

func (s *storage) view() view {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	return view{s.node.log, s.node.state.Applied, s.node.halted}
}

func (s *storage) InitialState() (*raftpb.HardState, *raftpb.ConfState, error) {
	saved := &raftpb.HardState{Term: new(s.vote.Term), Vote: new(s.vote.For), Commit: new(s.view().applied)}
	return saved, s.members, nil
}

func (s *storage) FirstIndex() (uint64, error) { return s.view().firstIndex(), nil }
func (s *storage) LastIndex() (uint64, error)  { return s.view().lastIndex(), nil }

func (s *storage) Term(index uint64) (uint64, error) {
	log := s.view()
	if index < log.SnapshotIndex {
		return 0, raft.ErrCompacted
	} else if index > log.lastIndex() {
		return 0, raft.ErrUnavailable
	}
	return log.term(index), nil
}

var typeNames = map[raftpb.EntryType]string{
	raftpb.EntryNormal: "normal", raftpb.EntryConfChange: "conf-change", raftpb.EntryConfChangeV2: "conf-change-v2",
}

func (s *storage) Entries(from, end, _ uint64) (entries []*raftpb.Entry, err error) {
	log := s.view()
	if from < log.firstIndex() {
		return nil, raft.ErrCompacted
	}
	for _, e := range log.between(from-1, end-1) {
		for kind, name := range typeNames {
			if name == e.Type {
				index, term := uint64(e.Index), uint64(e.Term)
				entries = append(entries, &raftpb.Entry{Index: &index, Term: &term, Type: &kind, Data: e.Data})
			}
		}
	}
	return entries, nil
}

func (s *storage) Snapshot() (*raftpb.Snapshot, error) {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	taken, err := s.node.takeSnapshot(cutcheck.NoArgs{})
	index, term := uint64(taken.Index), uint64(taken.Term)
	place := &raftpb.SnapshotMetadata{Index: &index, Term: &term, ConfState: s.members}
	return &raftpb.Snapshot{Metadata: place, Data: taken.Data}, err
}

func installArgs(s *raftpb.Snapshot) cutcheck.SnapshotInstallArgs {
	index, term := cutcheck.U64(s.GetMetadata().GetIndex()), cutcheck.U64(s.GetMetadata().GetTerm())
	return cutcheck.SnapshotInstallArgs{Index: index, Term: term, Data: s.GetData()}
}

// check comes before Step: once a snapshot is in a Ready, it is too late to refuse it.
func (s *storage) check(args cutcheck.SnapshotInstallArgs) error {
	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	_, err := s.node.readSnapshot(args)
	return err
}

func (s *storage) save(rd raft.Ready) (err error) {
	if next := (vote{rd.GetTerm(), rd.GetVote()}); !raft.IsEmptyHardState(rd.HardState) && next != s.vote {
		s.vote, err = next, s.node.disk.save(voteFile, next)
	}
	if err == nil && !raft.IsEmptySnap(rd.Snapshot) {
		s.node.mu.Lock()
		_, err = s.node.installSnapshot(installArgs(rd.Snapshot))
		s.node.mu.Unlock()
	}
	if err != nil || len(rd.Entries) == 0 {
		return err
	}
	var entries []entry
	for _, e := range rd.Entries {
		index, term := cutcheck.U64(e.GetIndex()), cutcheck.U64(e.GetTerm())
		entries = append(entries, entry{Index: index, Term: term, Type: typeNames[e.GetType()], Data: e.GetData()})
	}
	return s.node.Append(entries)
}
