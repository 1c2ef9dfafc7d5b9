package main

import (
	"bytes"
	"io"
	"os"

	"example.com/store"
	"example.com/store/cutcheck"
	"example.com/store/glue"
	"github.com/hashicorp/raft"
)

// withReleases adds a second release. That of the variant "new-format" writes snapshots that the first cannot read.
func withReleases(adapter cutcheck.Adapter) cutcheck.Adapter {
	header, isUpgraded := map[string]string{"same-format": "", "new-format": "V2"}[os.Getenv("VARIANT")]
	if !isUpgraded {
		return adapter
	}
	adapter.EarlierGenerations = []cutcheck.Generation{{Name: "release 1", Open: open}}
	adapter.Open = func(start cutcheck.NodeContext) (cutcheck.Node, error) {
		fsm, err := store.NewFSM(start.MasterKey)
		library := glue.NewRaft(start)
		return node{library.Node(secondRelease{fsm, []byte(header)}), store.Store{FSM: fsm, Raft: library}}, err
	}
	return adapter
}

type secondRelease struct {
	*store.FSM
	header []byte
}

func (r secondRelease) Snapshot() (raft.FSMSnapshot, error) {
	snapshot, err := r.FSM.Snapshot()
	return headedSnapshot{snapshot, r.header}, err
}

func (r secondRelease) Restore(source io.ReadCloser) error {
	data, err := io.ReadAll(source)
	if err != nil {
		return err
	}
	return r.FSM.Restore(io.NopCloser(bytes.NewReader(bytes.TrimPrefix(data, r.header))))
}

type headedSnapshot struct {
	raft.FSMSnapshot
	header []byte
}

func (s headedSnapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s.header); err != nil {
		return err
	}
	return s.FSMSnapshot.Persist(sink)
}
