package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// cluster is three loops on real RawNodes. Only the test delivers messages, and nothing ticks.
type cluster struct {
	t     *testing.T
	loops []*loop
	mu    sync.Mutex
	sent  []*raftpb.Message
}

type realClock struct{}

func (realClock) AfterFunc(d time.Duration, f func()) func() {
	timer := time.AfterFunc(d, f)
	return func() { timer.Stop() }
}

func (realClock) Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(ctx, d)
}

var testKEK = make([]byte, 32)
var voters = []uint64{1, 2, 3}

// onCluster runs a test on a cluster that has keys, and whose first node leads. Without repaired, the store follows the
// published design, which has no append rule.
func onCluster(t *testing.T, name string, repaired bool, test func(*cluster)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(newCluster(t, repaired)) })
	})
}

func newCluster(t *testing.T, repaired bool) *cluster {
	c := &cluster{t: t, loops: make([]*loop, len(voters))}
	for _, id := range voters {
		c.start(config{repaired: repaired, id: id, groups: 1, encryption: true, kek: testKEK,
			disk: disk{root: t.TempDir(), written: func(string) {}}, clock: realClock{}})
	}
	c.campaign(c.loops[0])
	c.deliverUntil(nil)
	bootstrap := []byte{opBootstrap, 1}
	for id := byte(1); id <= 2; id++ {
		nonce := bytes.Repeat([]byte{id}, 12)
		sealed, _ := cutcheck.Seal(testKEK, nonce, bytes.Repeat([]byte{id}, 32), nil)
		bootstrap = binary.BigEndian.AppendUint32(append(bootstrap, 0, 0, 0, id), uint32(len(nonce)+len(sealed)))
		bootstrap = append(append(bootstrap, nonce...), sealed...)
	}
	c.expect(c.propose(c.loops[0], cutcheck.CallerBootstrap, append(bootstrap, 0, 0, 0, 0)), nil)
	return c
}

func (c *cluster) start(settings config) *loop {
	n, err := startNode(settings)
	c.expect(err, nil)
	l, _, err := newLoop(n, voters)
	c.expect(err, nil)
	l.send = func(m *raftpb.Message) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.sent = append(c.sent, m)
	}
	c.loops[n.id-1] = l
	go l.run()
	c.t.Cleanup(l.stop)
	synctest.Wait()
	return l
}

// restart returns a new loop, which has only the files of the old one.
func (c *cluster) restart(l *loop) *loop {
	l.stop()
	return c.start(l.node.config)
}

func (c *cluster) expect(got, want error) {
	c.t.Helper()
	if !errors.Is(got, want) {
		c.t.Fatalf("expected %v, got %v", want, got)
	}
}

// inLoop runs an event, and waits until all loops rest.
func (c *cluster) inLoop(l *loop, event func() error) {
	c.expect(l.post(c.t.Context(), event), nil)
	synctest.Wait()
}

func (c *cluster) campaign(l *loop) { c.inLoop(l, l.raft.(*raft.RawNode).Campaign) }

// deliverUntil delivers messages in their order, until the condition holds or none is left.
func (c *cluster) deliverUntil(holds func() bool) {
	for synctest.Wait(); len(c.sent) > 0 && (holds == nil || !holds()); synctest.Wait() {
		m := c.sent[0]
		c.sent = c.sent[1:]
		c.loops[m.GetTo()-1].receive(m)
	}
}

func (c *cluster) propose(l *loop, caller cutcheck.Caller, payload []byte) error {
	answer := make(chan error, 1)
	go func() { answer <- l.node.Propose(c.t.Context(), caller, payload) }()
	c.deliverUntil(nil)
	return <-answer
}

func (c *cluster) cutOver() {
	go c.loops[0].node.Cutover(c.t.Context(), func(context.Context, string) {})
}

// expectReplicas checks that all have cut over, agree, and have this failure.
func (c *cluster) expectReplicas(failure error) {
	c.t.Helper()
	for _, l := range c.loops {
		c.expect(l.failure, failure)
		if l.node.sidecar.Cutover != 3 || !bytes.Equal(l.node.state.Chain, c.loops[0].node.state.Chain) {
			c.t.Fatalf("expected node %d to have the cutover index 3, and the state of node 1", l.node.id)
		}
		if l.failure != nil {
			c.t.Logf("node %d has halted before entry %d: %v", l.node.id, l.node.state.Applied+1, l.failure)
		} else {
			c.t.Logf("node %d runs, and has applied entry %d", l.node.id, l.node.state.Applied)
		}
	}
}
