package main

// The suite does not test what a store's raft.Storage recovers. If yours is your own, copy these tests.

import (
	"slices"
	"testing"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A node that forgets its term or its vote elects two leaders in one term.
func TestVoteSurvivesRestart(t *testing.T) {
	onCluster(t, "votes once in a term", repaired, func(c *cluster) {
		if !c.isElected(c.loops[1], c.loops[0]) {
			c.t.Fatal("expected node 1 to elect node 2")
		}
		if c.isElected(c.loops[2], c.restart(c.loops[0])) {
			c.t.Fatal("node 1 has elected nodes 2 and 3 in one term")
		}
	})
}

// A voter whose log is compacted to its end must still know its last term, or every candidate looks up to date.
func TestTermSurvivesCompaction(t *testing.T) {
	onCluster(t, "elects no node that lacks a write", repaired, func(c *cluster) {
		leader, voter, lagging := c.loops[0], c.loops[1], c.loops[2]
		send := leader.send
		leader.send = func(m *raftpb.Message) {
			if m.GetTo() != lagging.node.id {
				send(m)
			}
		}
		c.expect(c.propose(leader, cutcheck.CallerClientWrite, userWrite), nil)
		_, err := voter.node.compact(cutcheck.NoArgs{})
		c.expect(err, nil)
		if left := len(voter.storage.view().Entries); left > 0 {
			c.t.Fatalf("expected an empty log after the compaction, got %d entries", left)
		}
		if c.isElected(lagging, voter) || c.isElected(lagging, c.restart(voter)) {
			c.t.Fatal("node 3 leads without the acknowledged write")
		}
	})
}

// The state machine never sees a membership entry, so only Raft misses its type or its data.
func TestMembershipEntrySurvivesRestart(t *testing.T) {
	learner := &raftpb.ConfChange{Type: raftpb.ConfChangeAddLearnerNode.Enum(), NodeId: new(uint64(4))}
	for name, change := range map[string]raftpb.ConfChangeI{"v1": learner, "v2": learner.AsV2()} {
		onCluster(t, name, repaired, func(c *cluster) {
			leader := c.loops[0]
			kind, data, err := raftpb.MarshalConfChange(change)
			c.expect(err, nil)
			index, term := leader.storage.view().lastIndex()+1, leader.raft.BasicStatus().GetTerm()
			want := &raftpb.Entry{Index: &index, Term: &term, Type: &kind, Data: data}
			c.inLoop(leader, func() error { return leader.raft.(*raft.RawNode).ProposeConfChange(change) })

			got, err := c.restart(leader).storage.Entries(index, index+1, 1<<20)
			c.expect(err, nil)
			if len(got) != 1 || !proto.Equal(got[0], want) {
				c.t.Fatalf("expected the entry %v after the restart, got %v", want, got)
			}
		})
	}
}

// isElected lets a node ask one voter for its vote, and drops all other messages.
func (c *cluster) isElected(candidate, voter *loop) bool {
	c.campaign(candidate)
	c.deliverUntil(func() bool {
		c.sent = slices.DeleteFunc(c.sent, func(m *raftpb.Message) bool {
			isRequest := m.GetType() == raftpb.MsgVote && m.GetTo() == voter.node.id
			return !isRequest && m.GetType() != raftpb.MsgVoteResp
		})
		return len(c.sent) == 0
	})
	return candidate.raft.BasicStatus().RaftState == raft.StateLeader
}
