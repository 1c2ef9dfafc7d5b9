package cutcheck

import (
	"context"
	"errors"
)

var (
	// ErrNotLeader comes from Raft on a follower, and when the node loses its leadership.
	ErrNotLeader = errors.New("not the leader")
	// ErrLater defers a snapshot or its installation. Nothing has changed.
	ErrLater = errors.New("not now")
)

// raftLog is what the library keeps across a crash. Compaction leaves the entries in place.
type raftLog struct {
	entries  map[uint64]Entry
	last     uint64
	snapshot Entry
}

func (l *raftLog) put(e Entry) {
	for ; l.last > e.Index; l.last-- {
		delete(l.entries, l.last)
	}
	l.entries[e.Index], l.last = e, e.Index
}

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
	store Node
	// The mutex of the kit guards the rest.
	log              *raftLog
	leader           *Raft
	leads            bool
	term, applied    uint64
	pending, waiters []*waiter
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
		w.ticket, w.encode = r.kit.nextTicket(), encode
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

// Barrier returns when this leader has applied every entry that its log has now.
func (r *Raft) Barrier(ctx context.Context) error {
	_, err := r.wait(ctx, func(w *waiter) { r.awaitIndex(w, r.log.last) })
	return err
}

// CallLeader calls OnCall of the leader that this node knows.
func (r *Raft) CallLeader(ctx context.Context, request []byte) ([]byte, error) {
	var callee Callee
	r.kit.locked(func() {
		if r.leads {
			callee, _ = r.store.(Callee)
		} else if r.leader != nil && r.leader.leads {
			callee, _ = r.leader.store.(Callee)
		}
	})
	if callee == nil {
		return nil, errors.New("no leader with OnCall is known")
	}
	return callee.OnCall(ctx, clone(request))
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

func (r *Raft) stepDown(dropsProposals bool) {
	r.kit.wake(ErrNotLeader, r.waiters...)
	r.leads, r.waiters = false, nil
	if dropsProposals {
		r.kit.wake(ErrNotLeader, r.pending...)
		r.pending = nil
	}
}

// role ends the old term first, if the node leads.
func (r *Raft) role(leads bool, term uint64, leader *Raft) {
	led := r.leads
	r.kit.locked(func() {
		r.term, r.leader = term, leader
		r.stepDown(!r.kit.ProposalsOutliveTerm)
	})
	if led {
		r.store.OnLeadership(false, term)
	}
	if leads {
		r.append(Entry{Index: r.log.last + 1, Term: term})
		r.kit.locked(func() { r.leads = true })
		r.store.OnLeadership(true, term)
	}
}

func (r *Raft) admit(ticket string) (data []byte, appended bool) {
	var w *waiter
	r.kit.locked(func() {
		for i, p := range r.pending {
			if p.ticket == ticket {
				w, r.pending = p, append(r.pending[:i], r.pending[i+1:]...)
				return
			}
		}
	})
	if w == nil {
		return nil, false
	}
	index, err := r.log.last+1, ErrNotLeader
	if r.leads {
		data, err = w.encode(index)
	}
	if err == nil {
		r.append(Entry{index, r.term, clone(data)})
		w.entry = Entry{index, r.term, clone(data)}
	}
	r.kit.locked(func() { r.kit.wake(err, w) })
	return data, err == nil
}

func (r *Raft) append(entries ...Entry) {
	var copies []Entry
	r.kit.locked(func() {
		for _, e := range entries {
			r.log.put(e)
			copies = append(copies, Entry{e.Index, e.Term, clone(e.Data)})
		}
	})
	if keeper, ok := r.store.(LogKeeper); ok {
		must(keeper.OnAppend(copies))
	}
}

func (r *Raft) apply(to uint64) {
	_, keepsLog := r.store.(LogKeeper)
	for index := r.applied + 1; index <= to; index++ {
		if data := r.log.entries[index].Data; len(data) > 0 || keepsLog {
			must(r.store.Apply(index, clone(data)))
		}
		r.kit.locked(func() {
			waiters := r.waiters
			r.applied, r.waiters = index, nil
			for _, w := range waiters {
				r.awaitIndex(w, w.entry.Index)
			}
		})
	}
}

// compact returns false if the store has no snapshot that is newer than the last.
func (r *Raft) compact() bool {
	index, data, err := r.store.(Snapshotter).Snapshot()
	if errors.Is(err, ErrLater) {
		return false
	}
	if must(err); index <= r.log.snapshot.Index {
		return false
	}
	r.log.snapshot = Entry{index, r.log.entries[index].Term, clone(data)}
	return true
}

// restore returns false if the store defers it.
func (r *Raft) restore(s Entry) bool {
	err := r.store.(Snapshotter).Restore(Entry{s.Index, s.Term, clone(s.Data)})
	if errors.Is(err, ErrLater) {
		return false
	}
	must(err)
	r.kit.locked(func() { r.applied = s.Index })
	return true
}
