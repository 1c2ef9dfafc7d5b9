package cutcheck

import (
	"errors"
	"fmt"
)

// The steps that the suite makes a node take.

// raftLog is what the library keeps across a crash. Compaction leaves the entries in place.
type raftLog struct {
	entries  map[uint64]Entry
	last     uint64
	snapshot Entry
	// refused is the last snapshot that Restore has refused, under KeepsRefusedSnapshots.
	refused Entry
}

func (l *raftLog) put(e Entry) {
	for ; l.last > e.Index; l.last-- {
		delete(l.entries, l.last)
	}
	l.entries[e.Index], l.last = e, e.Index
}

func (l *raftLog) install(snapshot Entry) {
	*l = raftLog{entries: map[uint64]Entry{snapshot.Index: snapshot}, last: snapshot.Index, snapshot: snapshot}
}

func loadLog(a arguments) *raftLog {
	l := &raftLog{entries: map[uint64]Entry{}}
	if a.Snapshot != nil {
		l.install(a.Snapshot.entry())
	}
	for _, e := range a.entries() {
		l.put(e)
	}
	return l
}

// copied is for the store, which may decrypt in place.
func (e Entry) copied() Entry { return Entry{e.Index, e.Term, clone(e.Data)} }

// later does the work now, or queues it for deliver.
func (r *Raft) later(work func()) {
	if r.delays {
		r.late = append(r.late, work)
	} else {
		work()
	}
}

func (r *Raft) deliver() {
	late := r.late
	r.delays, r.late = false, nil
	for _, work := range late {
		work()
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
		r.notify(false, term)
	}
	if leads {
		noOp := Entry{Index: r.log.last + 1, Term: term}
		r.kit.locked(func() {
			r.log.put(noOp)
			r.leads, r.noOp = true, noOp.Index
		})
		r.notify(true, term)
		r.append(noOp)
	}
}

func (r *Raft) notify(leads bool, term uint64) {
	if r.kit.LateLeadership {
		r.later(func() { r.store.OnLeadership(leads, term) })
	} else {
		r.store.OnLeadership(leads, term)
	}
}

// take removes a pending proposal. It returns nil if there is none.
func (r *Raft) take(ticket string) (w *waiter) {
	r.kit.locked(func() {
		for i, p := range r.pending {
			if p.ticket == ticket {
				w, r.pending = p, append(r.pending[:i], r.pending[i+1:]...)
				return
			}
		}
	})
	return w
}

func (r *Raft) drop(ticket string) {
	if w := r.take(ticket); w != nil {
		r.kit.locked(func() { r.kit.wake(ErrProposalDropped, w) })
	}
}

func (r *Raft) admit(ticket string) (data []byte, appended bool) {
	w := r.take(ticket)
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
			copies = append(copies, e.copied())
		}
	})
	if keeper, ok := r.store.(LogKeeper); ok {
		must(keeper.OnAppend(copies))
	}
}

func (r *Raft) apply(to uint64) {
	_, keepsLog := r.store.(LogKeeper)
	batcher, batches := r.store.(BatchApplier)
	var batch []Entry
	for index := r.applied + 1; index <= to; index++ {
		if e := r.log.entries[index].copied(); len(e.Data) > 0 || keepsLog {
			if batches {
				batch = append(batch, e)
			} else {
				must(r.store.Apply(index, e.Data))
			}
		}
		if index == to && batch != nil {
			must(batcher.ApplyBatch(batch))
		}
		if index == to || !batches {
			r.advance(index)
		}
	}
}

// advance sets the applied index, and wakes those that wait for it.
func (r *Raft) advance(applied uint64) {
	r.kit.locked(func() {
		waiters := r.waiters
		r.applied, r.waiters = applied, nil
		for _, w := range waiters {
			r.awaitIndex(w, w.entry.Index)
		}
	})
}

// deferred says whether the store has returned ErrLater. Any other error is a halt.
func deferred(err error) bool {
	if errors.Is(err, ErrLater) {
		return true
	}
	must(err)
	return false
}

func (r *Raft) compact() {
	switch store := r.store.(type) {
	case LateSnapshotter:
		if persist, err := store.BeginSnapshot(r.applied); !deferred(err) {
			r.later(func() { r.keepSnapshot(persist()) })
		}
	case Snapshotter:
		r.keepSnapshot(store.Snapshot())
	}
}

func (r *Raft) keepSnapshot(index uint64, data []byte, err error) {
	if !deferred(err) && index > r.log.snapshot.Index {
		r.log.snapshot = Entry{index, r.log.entries[index].Term, clone(data)}
	}
}

// reportSnapshot adds the snapshot to the reply, if the work has made a newer one.
func (r *Raft) reportSnapshot(ok object, work func()) {
	before := r.log.snapshot.Index
	work()
	if r.log.snapshot.Index > before {
		snapshot := r.log.snapshot.object()
		delete(snapshot, "term")
		ok["snapshot"] = snapshot
	}
}

// restore returns the store's error if it defers the snapshot. An earlier generation without Restore always does.
func (r *Raft) restore(snapshot Entry) error {
	store, ok := r.store.(interface{ Restore(Entry) error })
	if !ok {
		return ErrLater
	}
	if err := store.Restore(snapshot.copied()); deferred(err) {
		return err
	}
	r.advance(snapshot.Index)
	return nil
}

// restoreRefused is for the start. A log that has the last entry of the snapshot stays.
func (r *Raft) restoreRefused() {
	refused := r.log.refused
	err := r.restore(refused)
	if err != nil && r.log.snapshot.Index == 0 {
		must(fmt.Errorf("its library has saved a snapshot that it refuses, and has no older one: %w", err))
	}
	if err == nil && r.log.entries[refused.Index].Term != refused.Term {
		r.kit.locked(func() { r.log.install(refused) })
	}
}

// restoreOwn is for the start, where no leader offers the snapshot again.
func (r *Raft) restoreOwn() {
	if err := r.restore(r.log.snapshot); err == ErrLater {
		must(errors.New("it defers its own snapshot"))
	} else if err != nil {
		must(fmt.Errorf("it refuses its own snapshot: %w", err))
	}
}
