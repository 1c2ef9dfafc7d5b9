//go:build raft36

package etcdkit

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

func decodeHardState(h raftpb.HardState) hardState {
	return hardStateOf(raft.BasicStatus{HardState: h})
}

func indexOf(e raftpb.Entry) uint64 { return e.Index }

func snapshotIndexOf(rd raft.Ready) uint64 { return rd.Snapshot.Metadata.Index }

// changeOf returns nil for a normal entry.
func changeOf(e raftpb.Entry) raftpb.ConfChangeI {
	var change raftpb.ConfChange
	if e.Type != raftpb.EntryConfChange || change.Unmarshal(e.Data) != nil {
		return nil
	}
	return change
}

func proposalMessage(count int) message {
	return raftpb.Message{Type: raftpb.MsgProp, Entries: make([]raftpb.Entry, count)}
}
