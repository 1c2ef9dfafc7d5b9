package main

import (
	"bytes"
	"testing"
	"testing/synctest"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// Node 3 misses the cutover and a write, and then catches up from the log. It gets them in Entries and CommittedEntries
// of one Ready, which etcdkit never delivers. So only this test finds a loop that applies before it saves.
func TestLaggingFollower(t *testing.T) {
	onCluster(t, "agrees", repaired, func(c *cluster) {
		leader, third, secret := c.loops[0], c.loops[2], []byte("\x00a secret value")
		send, isCutOff := leader.send, true
		leader.send = func(m *raftpb.Message) {
			if isCutOff && m.GetTo() == 3 {
				return
			}
			if wire, _ := proto.Marshal(m); bytes.Contains(wire, secret) {
				c.t.Errorf("the leader sends the value to node %d in plaintext", m.GetTo())
			}
			send(proto.CloneOf(m))
		}
		c.cutOver()
		c.deliverUntil(nil)
		c.expect(c.propose(leader, cutcheck.CallerRegistration, nil), nil)
		c.expect(c.propose(leader, cutcheck.CallerClientWrite, secret), nil)
		c.inLoop(leader, func() error {
			isCutOff = false
			leader.raft.(*raft.RawNode).Tick()
			return nil
		})
		c.deliverUntil(nil)
		if got, want := third.node.state, leader.node.state; !bytes.Equal(got.Chain, want.Chain) {
			c.t.Errorf("node 3 has another state: applied %d of %d, halt: %v", got.Applied, want.Applied, third.failure)
		}
	})
}

// A bad entry and a good one are committed together.
func TestHaltInABatch(t *testing.T) {
	onCluster(t, "stops before the bad entry", repaired, func(c *cluster) {
		l := c.loops[0]
		c.cutOver()
		c.deliverUntil(nil)
		c.inLoop(l, func() error { return l.raft.Propose(encodeProposal(99, userWrite)) })
		go l.node.Propose(c.t.Context(), cutcheck.CallerRegistration, nil)
		synctest.Wait()
		c.sent = nil // the retransmission has both
		c.inLoop(l, func() error {
			l.raft.(*raft.RawNode).Tick()
			return nil
		})
		c.deliverUntil(nil)
		for _, l := range c.loops {
			if l.node.state.Applied != 3 {
				c.t.Errorf("node %d must stop before the bad entry 4, and has applied %d", l.node.id, l.node.state.Applied)
			}
		}
	})
}
