package etcdkit

import (
	"errors"

	"go.etcd.io/raft/v3"
)

// A step is one Ready. Its functions run on the loop's goroutine.
type step struct {
	begin  func()            // may be nil
	fill   func(*raft.Ready) // runs under Node.mu
	isDone func() bool       // may be nil
	done   chan struct{}
}

func newStep(fill func(*raft.Ready)) *step { return &step{fill: fill, done: make(chan struct{})} }

func (n *Node) enqueue(steps ...*step) { n.locked(func() { n.queued = append(n.queued, steps...) }) }

// run returns when the loop has dealt with the steps, or has ended.
func (n *Node) run(steps ...*step) error {
	n.enqueue(steps...)
	return n.await(steps[len(steps)-1].done)
}

// await wakes the loop, and again after each Advance, since a loop may take only one Ready each time.
func (n *Node) await(done <-chan struct{}) error {
	var hasReplayed bool
	n.locked(func() { hasReplayed = n.hasReplayed })
	if !hasReplayed {
		return errors.New("etcdkit: expected Open to call Replay after it has started the loop")
	}
	n.loop.Wake()
	for !isClosed(done) {
		select {
		case <-done:
		case <-n.advanced:
			n.loop.Wake()
		case <-n.loop.Ended:
			if !isClosed(done) {
				return n.failure()
			}
		}
	}
	return nil
}

func (n *Node) failure() error {
	if err := n.loop.Err(); err != nil {
		return err
	}
	return errors.New("etcdkit: the loop has ended, and Loop.Err returns nil")
}

func isClosed(signal <-chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}
