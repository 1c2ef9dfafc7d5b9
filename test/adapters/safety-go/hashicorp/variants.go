package store

import (
	"errors"
	"io"
	"log"
	"os"
	"sync/atomic"
	"testing"

	"github.com/hashicorp/raft"
)

// Variants of the example, chosen by $VARIANT. The test leads the example's calls here.
//
//	lazy-snapshot      wrong: Snapshot returns the live state, and Persist reads it
//	leader-channel     wrong: a write waits for the barrier only once LeaderCh has reported the leadership
//	returns-error      wrong: Apply returns its error, which the library only hands to the caller
//	never-restores     wrong: Restore always returns an error
//	restores-on-retry  correct: Restore returns an error for the first snapshot of a leader
//	lock-across-apply  correct: the lock is held while Apply runs, and not while its future waits
//	response           correct: the caller reads the index and the response of its entry
//	locked-snapshot    correct: the lock is held from Snapshot to Release
//	ordered            correct: writes call Apply under the exclusive lock, and expect the log in that order
var variant = os.Getenv("VARIANT")

// The tests on the real library delay a node here.
var beforePersist, beforeApply = func() {}, func(*FSM) {}

// additions are the fields that the variants add to FSM.
type additions struct {
	notified atomic.Bool
	refused  bool
	newest   raft.ApplyFuture
}

// Watch reads LeaderCh.
func (f *FSM) Watch(changes <-chan bool) {
	for leads := range changes {
		f.notified.Store(leads)
	}
}

func (f *FSM) needsBarrier() bool {
	if variant == "leader-channel" {
		return f.notified.Load()
	}
	return !f.encrypts()
}

func (f *FSM) Apply(entry *raft.Log) (response any) {
	beforeApply(f)
	if variant == "returns-error" {
		defer func() { response = recover() }()
	}
	f.exampleApply(entry)
	return entry.Index
}

func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	switch variant {
	case "lazy-snapshot":
		return liveSnapshot{f, func() {}}, nil
	case "locked-snapshot":
		f.mutex.RLock()
		return liveSnapshot{f, f.mutex.RUnlock}, nil
	}
	return f.exampleSnapshot()
}

var anyRefused atomic.Bool

// refusesOnce spares the snapshot that a node restores at its start. Under the suite, a node that gets a snapshot from
// its leader has values. In the test on the library it has none, and the first snapshot is the leader's.
func (f *FSM) refusesOnce() bool {
	if testing.Testing() {
		return !anyRefused.Swap(true)
	}
	refuses := len(f.values) > 0 && !f.refused
	f.refused = f.refused || refuses
	return refuses
}

func (f *FSM) Restore(source io.ReadCloser) error {
	if variant == "never-restores" || variant == "restores-on-retry" && f.refusesOnce() {
		log.Print("Restore refuses")
		return errors.New("the key service does not answer")
	}
	return f.exampleRestore(source)
}

type liveSnapshot struct {
	fsm     *FSM
	release func()
}

func (l liveSnapshot) Release() { l.release() }

func (l liveSnapshot) Persist(sink raft.SnapshotSink) error {
	beforePersist()
	if variant == "lazy-snapshot" {
		l.fsm.mutex.RLock()
		defer l.fsm.mutex.RUnlock()
	}
	values, err := l.fsm.encode(l.fsm.values)
	if err != nil {
		return err
	}
	return append(append(snapshot{}, l.fsm.wrapped...), values).Persist(sink)
}

// putOrdered panics if a write has overtaken an earlier one.
func (s Store) putOrdered(key, value string) error {
	s.FSM.mutex.Lock()
	entry, err := s.FSM.encode(map[string]string{key: value})
	if err != nil {
		panic(err)
	}
	future, earlier := s.Raft.Apply(entry, timeout), s.FSM.newest
	s.FSM.newest = future
	s.FSM.mutex.Unlock()
	err = future.Error()
	if err == nil && earlier != nil && earlier.Error() == nil && earlier.Index() > future.Index() {
		panic("a write has overtaken an earlier one")
	}
	return err
}

// put ends Put.
func (s Store) put(key, value string) error {
	if variant == "ordered" {
		return s.putOrdered(key, value)
	}
	s.FSM.mutex.RLock()
	entry, err := s.FSM.encode(map[string]string{key: value})
	if err != nil {
		panic(err)
	}
	if variant != "lock-across-apply" {
		s.FSM.mutex.RUnlock()
	}
	future := s.Raft.Apply(entry, timeout)
	if variant == "lock-across-apply" {
		s.FSM.mutex.RUnlock()
	}
	if err := future.Error(); err != nil {
		return err
	}
	if variant == "response" && future.Response().(uint64) != future.Index() {
		panic("the response is that of another entry")
	}
	return nil
}
