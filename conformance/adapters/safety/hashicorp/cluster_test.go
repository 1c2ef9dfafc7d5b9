package store

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// member is a node on the real library. Its log and snapshots survive a restart.
type member struct {
	Store
	id        string
	directory string // of its state file, if it has one
	raft      *raft.Raft
	log       *raft.InmemStore
	snapshots *raft.InmemSnapshotStore
	transport *raft.InmemTransport
}

type cluster struct {
	*testing.T
	members []*member
	written map[string]string
}

func (c *cluster) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

// eventually retries, since a loaded machine may start an election at any time.
func (c *cluster) eventually(try func() error) {
	c.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if err := try(); err == nil || time.Now().After(deadline) {
			c.must(err)
			return
		}
	}
}

func (c *cluster) start(m *member) {
	config := raft.DefaultConfig()
	config.LocalID, config.LogOutput, config.TrailingLogs = raft.ServerID(m.id), io.Discard, 0
	config.HeartbeatTimeout, config.ElectionTimeout = 200*time.Millisecond, 200*time.Millisecond
	config.LeaderLeaseTimeout = 200 * time.Millisecond
	_, m.transport = raft.NewInmemTransport(raft.ServerAddress(m.id))
	for _, peer := range c.members {
		if peer != m && peer.transport != nil {
			m.transport.Connect(peer.transport.LocalAddr(), peer.transport)
			peer.transport.Connect(m.transport.LocalAddr(), m.transport)
		}
	}
	fsm, err := NewFSM(bytes.Repeat([]byte{7}, 32))
	c.must(err)
	var driven raft.FSM = fsm
	if m.directory != "" {
		driven, err = OpenDurableFSM(fsm, m.directory)
		c.must(err)
	}
	m.raft, err = raft.NewRaft(config, driven, m.log, m.log, m.snapshots, m.transport)
	c.must(err)
	m.Store = Store{fsm, m.raft}
}

func (c *cluster) stop(m *member) {
	c.must(m.raft.Shutdown().Error())
	for _, peer := range c.members {
		peer.transport.Disconnect(m.transport.LocalAddr())
	}
}

// onLeader returns the member at which the call has succeeded.
func (c *cluster) onLeader(call func(Store) error) (leader *member) {
	c.Helper()
	c.eventually(func() error {
		for _, leader = range c.members {
			if leader.raft.State() == raft.Leader {
				return call(leader.Store)
			}
		}
		return raft.ErrNotLeader
	})
	return leader
}

func (c *cluster) put(key, value string) {
	c.Helper()
	c.onLeader(func(s Store) error { return s.Put(key, value) })
	c.written[key] = value
}

func (c *cluster) awaitValues(m *member) {
	c.Helper()
	c.eventually(func() error {
		for key, value := range c.written {
			if got, _ := m.FSM.Get(key); got != value {
				return fmt.Errorf("%s, %s: expected %q, got %q", m.id, key, value, got)
			}
		}
		return nil
	})
}

// readable searches the log and the latest snapshot of a member.
func (c *cluster) readable(m *member, text string) bool {
	var entries snapshot
	if list, _ := m.snapshots.List(); len(list) > 0 {
		_, source, err := m.snapshots.Open(list[0].ID)
		c.must(err)
		c.must(json.NewDecoder(source).Decode(&entries))
	}
	for index := uint64(1); index <= m.raft.LastIndex(); index++ {
		var entry raft.Log
		if m.log.GetLog(index, &entry) == nil {
			entries = append(entries, entry.Data)
		}
	}
	return bytes.Contains(bytes.Join(entries, nil), []byte(text))
}

func (c *cluster) checkNoSecret(m *member) {
	c.Helper()
	if c.readable(m, "secret") {
		c.Fatalf("%s has a write from after the cutover in plaintext", m.id)
	}
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{T: t, written: map[string]string{}}
	var voters raft.Configuration
	for _, id := range []string{"n1", "n2", "n3"} {
		m := &member{id: id, log: raft.NewInmemStore(), snapshots: raft.NewInmemSnapshotStore()}
		c.members = append(c.members, m)
		voters.Servers = append(voters.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(id)})
		c.start(m)
		t.Cleanup(func() { c.stop(m) })
	}
	c.must(c.members[0].raft.BootstrapCluster(voters).Error())
	return c
}

func TestCutoverOnTheRealLibrary(t *testing.T) {
	c := newCluster(t)
	c.put("before", "public")
	for _, m := range c.members {
		if c.awaitValues(m); !c.readable(m, "public") {
			t.Fatalf("%s: the search misses a write from before the cutover", m.id)
		}
	}

	// The leader stops right after the cutover. The others go on, and compact what it has missed.
	old := c.onLeader(Store.EnableEncryption)
	c.stop(old)
	c.put("new leader", "secret 1")
	c.onLeader(Store.RotateKey)
	c.put("new key", "secret 2")
	for _, m := range c.members {
		if m != old {
			c.awaitValues(m)
			c.checkNoSecret(m)
			c.must(m.raft.Snapshot().Error())
		}
	}
	c.start(old)
	c.awaitValues(old)
	if list, _ := old.snapshots.List(); len(list) == 0 {
		t.Fatalf("%s has caught up without a snapshot", old.id)
	}

	for _, m := range c.members {
		c.stop(m)
	}
	for _, m := range c.members {
		c.start(m)
	}
	c.put("restarted", "secret 3")
	for _, m := range c.members {
		c.awaitValues(m)
		c.checkNoSecret(m)
	}
}

func TestStateFileOnTheRealLibrary(t *testing.T) {
	directories := []string{t.TempDir(), t.TempDir(), t.TempDir()}
	c := newCluster(t)
	for i, m := range c.members {
		c.stop(m)
		m.directory = directories[i]
		c.start(m)
	}
	c.onLeader(Store.EnableEncryption)
	c.put("first", "secret 1")
	for _, m := range c.members {
		c.awaitValues(m)
	}
	c.must(c.members[0].raft.Snapshot().Error())
	for _, m := range c.members {
		c.stop(m)
	}
	keys := len(c.members[0].FSM.keys)

	// Alone, a node has no quorum and replays nothing. This one has no snapshot either.
	c.start(c.members[1])
	c.awaitValues(c.members[1])
	c.start(c.members[0])
	c.start(c.members[2])
	c.put("second", "secret 2")
	for _, m := range c.members {
		if c.awaitValues(m); len(m.FSM.keys) != keys {
			t.Fatalf("%s: expected %d keys after the replay, got %d", m.id, keys, len(m.FSM.keys))
		}
	}
}
