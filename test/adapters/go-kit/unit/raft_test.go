package cutcheck

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"
)

// indexStore keeps only its two indexes.
type indexStore struct {
	Leader
	applied, last uint64
}

func (s *indexStore) Append(entries []LogEntry) error  { s.last += uint64(len(entries)); return nil }
func (s *indexStore) Apply(index uint64, _ Give) error { s.applied = index; return nil }
func (s *indexStore) State() StateReply                { return StateAt(s.applied, 1, s.last) }
func (s *indexStore) Lead(uint64, uint64)              {}
func (s *indexStore) Follow()                          {}

// openNode returns what the store gets, and a function that sends it a request.
func openNode(t *testing.T) (start Start, send func(op, args string)) {
	s := &server{nodes: map[string]*node{}, Adapter: Adapter{Leads: true, Open: func(given Start) (Store, error) {
		start = given
		return &indexStore{}, nil
	}}}
	if _, err := s.open("n1", OpenArgs{Directory: t.TempDir()}); err != nil {
		t.Fatal(err)
	}
	return start, func(op, args string) {
		if _, err := s.do(Request{Node: "n1", Op: op, Args: []byte(args)}); err != nil {
			t.Fatal(op, err)
		}
	}
}

// In etcd's raft, stepLeader postpones MsgReadIndex until an entry of the term is committed, not until it is applied.
func TestReadIndex(t *testing.T) {
	start, send := openNode(t)
	ctx, cancel := context.WithCancel(context.Background())
	expect := func(leads bool, index uint64, failure error) {
		t.Helper()
		if got, err := start.Raft.ReadIndex(ctx); got != index || err != failure || start.Raft.Leads() != leads {
			t.Errorf("got index %d, error %v, leads %v", got, err, start.Raft.Leads())
		}
	}
	expect(false, 0, ErrNotLeader)
	send("role", `{"is": "leader", "term": "1"}`)
	expect(true, 0, ErrLeaderNotReady)
	send("commit", `{"to": "1"}`)
	expect(true, 1, nil) // nothing is applied yet
	send("role", `{"is": "follower"}`)
	expect(false, 0, ErrNotLeader)
	send("role", `{"is": "leader", "term": "2"}`)
	expect(true, 0, ErrLeaderNotReady)
	cancel()
	expect(true, 0, context.Canceled)
}

func TestTimersThatSetTimers(t *testing.T) {
	start, send := openNode(t)
	var fired atomic.Int64
	var again func()
	again = func() {
		fired.Add(1)
		start.AfterFunc(100*time.Millisecond, again)
	}
	start.AfterFunc(100*time.Millisecond, again)
	var before atomic.Int64
	start.AfterFunc(250*time.Millisecond, func() { before.Store(fired.Load()) })

	send("tick", `{"ms": 1000}`)
	if fired.Load() != 10 || before.Load() != 2 {
		t.Errorf("got %d timers in a second, %d of them before 250 ms", fired.Load(), before.Load())
	}
	send("tick", `{"ms": 3600000}`)
	if got := fired.Swap(0) - 10; got != mostTimersPerTick+1 {
		t.Errorf("got %d timers in an hour", got)
	}
	send("tick", `{"ms": 100}`)
	if fired.Load() != 1 {
		t.Errorf("got %d timers after the coalesced ones", fired.Load())
	}
}

func TestTimeout(t *testing.T) {
	start, send := openNode(t)
	parent, cancel := context.WithCancelCause(context.Background())
	short, _ := start.Timeout(parent, time.Hour)
	long, _ := start.Timeout(parent, 2*time.Hour)
	stop := start.AfterFunc(time.Second, func() { t.Error("a stopped timer has fired") })
	stop()

	send("tick", `{"ms": 3599999}`)
	if short.Err() != nil {
		t.Error("it has expired early")
	}
	send("tick", `{"ms": 1}`)
	if short.Err() != context.DeadlineExceeded || context.Cause(short) != short.Err() || long.Err() != nil {
		t.Errorf("got %v with the cause %v, and %v", short.Err(), context.Cause(short), long.Err())
	}
	cause := errors.New("the term has ended")
	cancel(cause)
	<-long.Done()
	if long.Err() != context.Canceled || context.Cause(long) != cause {
		t.Errorf("got %v with the cause %v", long.Err(), context.Cause(long))
	}
}
