package main

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3/raftpb"
)

const published, repaired = false, true

var userWrite = []byte("\x00write")

func TestH2(t *testing.T) {
	onCluster(t, "without the rule, every replica halts", published, func(c *cluster) {
		c.expect(c.h2(), cutcheck.ErrUnknown)
		c.expectReplicas(errUnwrapFailed)
	})
	onCluster(t, "with the rule alone, none halts", published, func(c *cluster) {
		n := c.loops[1].node
		c.loops[1].rule = func(e entry) error {
			n.mu.Lock()
			defer n.mu.Unlock()
			return n.checkAppendRule(n.proposalOf(e))
		}
		c.expect(c.h2(), errCutoverInProgress)
		c.expectReplicas(nil)
	})
	onCluster(t, "with all repairs, writes go on", repaired, func(c *cluster) {
		c.expect(c.h2(), errCutoverInProgress)
		c.expect(c.propose(c.loops[1], cutcheck.CallerRegistration, nil), nil)
		c.expect(c.propose(c.loops[1], cutcheck.CallerClientWrite, userWrite), nil)
		c.expectReplicas(nil)
	})
}

// h2 lets the second node lead with an unapplied cutover entry, and gives it a write.
func (c *cluster) h2() error {
	next := c.loops[1]
	c.cutOver()
	c.deliverUntil(func() bool { return c.loops[2].node.hasUnapplied(isCutoverEntry) })
	c.sent = nil // all have the entry, and the acknowledgements are lost
	c.campaign(next)
	c.deliverUntil(func() bool { return next.node.leader != nil })
	return c.propose(next, cutcheck.CallerClientWrite, userWrite)
}

// The rule reads the storage, which lacks an entry until its Ready is saved.
func TestUnstableCutoverEntry(t *testing.T) {
	onCluster(t, "two proposals before one Ready halt every replica", repaired, func(c *cluster) {
		l := c.loops[0]
		cutover, plaintext := c.acceptCutoverAndRegistration()
		c.inLoop(l, func() error {
			_, first := l.append(cutover)
			_, second := l.append(plaintext)
			return errors.Join(first, second)
		})
		c.deliverUntil(nil)
		c.expectReplicas(errUnwrapFailed)
	})
	onCluster(t, "the loop saves the first, and refuses the second", repaired, func(c *cluster) {
		cutover, plaintext := c.acceptCutoverAndRegistration()
		_, _, err := c.loops[0].Propose(c.t.Context(), cutover)
		c.expect(err, nil)
		_, _, err = c.loops[0].Propose(c.t.Context(), plaintext)
		c.expect(err, errCutoverInProgress)
		c.deliverUntil(nil)
		c.expectReplicas(nil)
	})
}

// acceptCutoverAndRegistration returns two proposals that the leader has accepted, and that have not reached its loop.
// A registration is exempt from the barrier's block.
func (c *cluster) acceptCutoverAndRegistration() (cutover, registration []byte) {
	n, accepted := c.loops[0].node, make(intercepted)
	n.raft = accepted
	c.cutOver()
	cutover = <-accepted
	go n.Propose(c.t.Context(), cutcheck.CallerRegistration, nil)
	registration = <-accepted
	synctest.Wait()
	return cutover, registration
}

// intercepted gives the test what the node would hand to its loop.
type intercepted chan []byte

func (proposals intercepted) Propose(ctx context.Context, data []byte) (index, term uint64, err error) {
	proposals <- data
	<-ctx.Done()
	return 0, 0, ctx.Err()
}

// A follower forwards a proposal as MsgProp, which the leader's Step appends.
func TestForwardedProposal(t *testing.T) {
	onCluster(t, "through Step, it halts every replica", repaired, func(c *cluster) {
		leader, m := c.loops[0], c.forwardAfterCutover()
		c.inLoop(leader, func() error { return leader.raft.Step(m) })
		c.deliverUntil(nil)
		c.expectReplicas(errUnwrapFailed)
	})
	onCluster(t, "the loop drops it", repaired, func(c *cluster) {
		c.loops[0].receive(c.forwardAfterCutover())
		c.deliverUntil(nil)
		c.expectReplicas(nil)
	})
}

// forwardAfterCutover returns the message with which a follower forwards a plaintext write.
func (c *cluster) forwardAfterCutover() *raftpb.Message {
	c.cutOver()
	c.deliverUntil(nil)
	follower := c.loops[1]
	c.inLoop(follower, func() error { return follower.raft.Propose(encodeProposal(1, userWrite)) })
	m := c.sent[0]
	c.sent = nil
	return m
}
