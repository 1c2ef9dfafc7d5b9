package store

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// Each test has one delay that the library allows. A correct variant passes both.

// A follower applies a rotation between Snapshot and Persist, and restarts from that snapshot.
func TestSlowPersist(t *testing.T) {
	c := newCluster(t)
	follower := c.other(c.onLeader(Store.EnableEncryption))
	c.put("a", "1")
	c.awaitValues(follower)

	// With a compacted log, a follower cannot catch up from a leader that has no snapshot and resends older entries.
	config := follower.raft.ReloadableConfig()
	config.TrailingLogs = 100
	c.must(follower.raft.ReloadConfig(config))

	entered, resume := make(chan bool, 1), make(chan bool)
	beforePersist = func() {
		entered <- true
		<-resume
	}
	taken := follower.raft.Snapshot()
	if variant == "lazy-snapshot" {
		<-entered
	}
	c.onLeader(Store.RotateKey)
	c.put("b", "2")
	if variant == "lazy-snapshot" {
		c.awaitValues(follower)
	}
	close(resume)
	c.must(taken.Error())

	c.stop(follower)
	c.start(follower)
	c.onLeader(Store.RotateKey)
	c.put("c", "3")
	c.awaitValues(follower)
}

// A node wins the leadership before it has applied the cutover, and nobody has read its LeaderCh yet.
func TestLateLeaderCh(t *testing.T) {
	var stalled atomic.Pointer[FSM]
	beforeApply = func(f *FSM) {
		for stalled.Load() == f {
			time.Sleep(time.Millisecond)
		}
	}
	c := newCluster(t)
	c.put("a", "1")
	next := c.other(c.onLeader(func(Store) error { return nil }))
	c.awaitValues(next)

	stalled.Store(next.FSM)
	c.onLeader(Store.EnableEncryption)
	c.eventually(func() error {
		if next.raft.State() == raft.Leader {
			return nil
		}
		for _, m := range c.members {
			_ = m.raft.LeadershipTransferToServer(raft.ServerID(next.id), raft.ServerAddress(next.id)).Error()
		}
		return raft.ErrNotLeader
	})
	time.AfterFunc(500*time.Millisecond, func() { stalled.Store(nil) })
	c.put("b", "secret")
	c.awaitValues(next)
	c.checkNoSecret(next)
}

func (c *cluster) other(than *member) *member {
	if c.members[0] == than {
		return c.members[1]
	}
	return c.members[0]
}
