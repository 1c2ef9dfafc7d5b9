package cutcheck

import (
	"context"
	"errors"
	"fmt"
)

var (
	// ErrNotLeader comes from Raft on a follower, and when the node loses its leadership.
	ErrNotLeader = errors.New("not the leader")
	// ErrProposalDropped comes from a leader that has not appended the proposal. See Options.DropsProposals.
	ErrProposalDropped = errors.New("proposal dropped")
	// ErrLater defers a snapshot or its installation. Nothing has changed. Wrap it to say why: if Restore keeps
	// returning that error, the suite quotes it.
	ErrLater = errors.New("not now")
)

// A waiter is a goroutine that is blocked in the kit, for an append or for an applied index.
type waiter struct {
	ticket string
	encode func(index uint64) ([]byte, error)
	entry  Entry
	err    error
	done   chan struct{}
}

// Raft is the library of one node, from one start to its crash. Any goroutine may call it.
type Raft struct {
	kit   *kit
	id    string
	store Node
	// While it delays, late work is queued.
	delays bool
	late   []func()
	// The mutex of the kit guards the rest.
	log                     *raftLog
	leader                  *Raft
	leads, closed, panicked bool
	term, applied           uint64
	commit, noOp            uint64
	tickets                 int
	calls                   map[string]context.CancelFunc
	pending, waiters        []*waiter
}

func clone(data []byte) []byte { return append([]byte{}, data...) }

// Propose returns when this node has applied the entry. Proposals that are pending at the same time have no order.
func (r *Raft) Propose(ctx context.Context, data []byte) error {
	kept := clone(data)
	entry, err := r.Append(ctx, func(uint64) ([]byte, error) { return kept, nil })
	if err != nil {
		return err
	}
	return r.Applied(ctx, entry)
}

// Append returns when the entry is in the leader's log. encode runs atomically with the append, and may refuse.
// If ctx ends first, the proposal stays pending.
func (r *Raft) Append(ctx context.Context, encode func(index uint64) ([]byte, error)) (Entry, error) {
	return r.wait(ctx, func(w *waiter) {
		r.tickets++
		r.kit.proposals++
		w.ticket, w.encode = fmt.Sprint("p", r.tickets), encode
		r.pending = append(r.pending, w)
	})
}

// Applied returns when this leader has applied the entry. It fails if another entry has replaced it.
func (r *Raft) Applied(ctx context.Context, entry Entry) error {
	_, err := r.wait(ctx, func(w *waiter) {
		if r.log.entries[entry.Index].Term != entry.Term {
			r.kit.wake(errors.New("another leader has replaced the entry"), w)
			return
		}
		r.awaitIndex(w, entry.Index)
	})
	return err
}

// Barrier returns when this leader has applied every entry that its log has now. See also Options.ReadIndex.
func (r *Raft) Barrier(ctx context.Context) error {
	_, err := r.wait(ctx, func(w *waiter) {
		switch {
		case !r.kit.ReadIndex:
			r.awaitIndex(w, r.log.last)
		case r.commit > r.noOp:
			r.awaitIndex(w, r.commit)
		default:
			r.awaitIndex(w, r.noOp)
		}
	})
	return err
}

// Leads says whether this node believes that it leads. It is never late, as OnLeadership may be.
func (r *Raft) Leads() (leads bool) {
	r.kit.locked(func() { leads = r.leads })
	return leads
}

// AtFirstStart is for Open. It returns what compute has returned at the adapter's first start, which is always in an
// empty directory. A glue learns from it how the store bootstraps.
func (r *Raft) AtFirstStart(compute func() any) any {
	if r.kit.firstStart == nil {
		r.kit.firstStart = compute()
	}
	return r.kit.firstStart
}

// CallLeader calls OnCall of the leader that this node knows. It fails across a partition.
func (r *Raft) CallLeader(ctx context.Context, request []byte) (reply []byte, err error) {
	var leader *Raft
	r.kit.locked(func() {
		switch {
		case r.leads:
			leader = r
		case r.leader == nil || !r.leader.leads:
			err = errors.New("no leader is known")
		case r.kit.isolated[r.id] || r.kit.isolated[r.leader.id]:
			err = errors.New("the leader is unreachable")
		default:
			leader = r.leader
		}
	})
	if err != nil {
		return nil, err
	}
	callee, ok := leader.store.(Callee)
	if !ok {
		return nil, errors.New("the leader has no OnCall")
	}
	leader.guard(func() { reply, err = callee.OnCall(ctx, clone(request)) })
	return reply, err
}

func (r *Raft) hasPanicked() (panicked bool) {
	r.kit.locked(func() { panicked = r.panicked })
	return panicked
}

func (r *Raft) wait(ctx context.Context, enqueue func(*waiter)) (Entry, error) {
	w, leads := &waiter{done: make(chan struct{})}, false
	r.kit.locked(func() {
		if leads = r.leads; leads {
			enqueue(w)
		}
	})
	if !leads {
		return Entry{}, ErrNotLeader
	}
	select {
	case <-w.done:
		return w.entry, w.err
	case <-ctx.Done():
		return Entry{}, ctx.Err()
	}
}

func (r *Raft) awaitIndex(w *waiter, index uint64) {
	if w.entry.Index = index; index <= r.applied {
		r.kit.wake(nil, w)
	} else {
		r.waiters = append(r.waiters, w)
	}
}
