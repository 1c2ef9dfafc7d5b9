//go:build !raft36

package etcdkit

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

func decodeHardState(h *raftpb.HardState) hardState {
	return hardStateOf(raft.BasicStatus{HardState: h})
}

func indexOf(e *raftpb.Entry) uint64 { return e.GetIndex() }

func snapshotIndexOf(rd raft.Ready) uint64 { return rd.Snapshot.GetMetadata().GetIndex() }

// changeOf returns nil for a normal entry.
func changeOf(e *raftpb.Entry) raftpb.ConfChangeI {
	change := &raftpb.ConfChange{}
	if e.GetType() != raftpb.EntryConfChange || proto.Unmarshal(e.Data, change) != nil {
		return nil
	}
	return change
}

func proposalMessage(count int) message {
	return &raftpb.Message{Type: raftpb.MsgProp.Enum(), Entries: make([]*raftpb.Entry, count)}
}
