package cutcheck

import (
	"context"
	"errors"
	"fmt"
)

// The events of a schedule: calls of the store, and the steps of a Raft node. Those steps run in one loop, so none
// begins while another is still inside the store.

// step is something that can happen now.
type step struct {
	words string
	run   func()
}

// take runs a step if there is one, and waits until the store has dealt with it.
func (t *trial) take(next *step) bool {
	if next != nil {
		next.run()
		t.settle()
	}
	return next != nil
}

// settle waits for Adapter.Polls only if a call may be polling: more calls wait than Raft has work for.
func (t *trial) settle() {
	s := t.server
	s.yieldToStore()
	mayPoll := func() bool {
		return t.isLoopBusy || t.waiting() > len(t.admins.waiting())+len(t.users.waiting())+t.unapplied()
	}
	if s.Polls > 0 && s.holds(mayPoll) {
		s.settle(func() bool { return !mayPoll() })
		s.yieldToStore()
	}
}

// next returns what an event does now, or nil if it cannot happen.
func (t *trial) next(event PreemptEvent) *step {
	s, n := t.server, t.node
	s.busy.Lock()
	defer s.busy.Unlock()
	switch event {
	case PreemptEventWrite:
		return &step{"a write starts", func() {
			t.start(CallerClientWrite, t.args.Writes[0])
			t.args.Writes = t.args.Writes[1:]
		}}
	case PreemptEventCutover:
		return &step{"a cutover call starts", func() { t.start(cutoverCall, nil) }}
	case PreemptEventRotation:
		return &step{"a rotation starts", func() { t.start(CallerRotation, t.args.Rotation) }}
	case PreemptEventRegistration:
		return &step{"a registration starts", func() { t.start(CallerRegistration, nil) }}
	case PreemptEventCancel:
		return &step{"the caller leaves", func() { t.leave(func(at int, _ racer) bool { return at == t.first }) }}
	}
	if t.isLoopBusy || t.hasEnded() {
		return nil
	}
	switch {
	case event == PreemptEventStepDown && n.leads():
		return t.inLoop("the node steps down", t.stepDown)
	case event == PreemptEventElection && !n.leads():
		return t.inLoop("the node is elected again", t.elect)
	case event != PreemptEventRaft:
		return nil
	case t.unapplied() > 0:
		return t.inLoop(fmt.Sprint("Raft applies entry ", n.next), t.apply)
	case t.admins.first() != nil: // it overtakes every write that the drain has not waited for
		return t.appending("an admin entry", t.admins.first())
	case t.users.first() != nil:
		return t.appending("a write", t.users.first())
	}
	return nil
}

// unapplied and hasEnded need server.busy, and a loop that is not busy.
func (t *trial) unapplied() int {
	if len(t.entries) == 0 {
		return 0
	}
	return int(uint64(t.entries[len(t.entries)-1].Index) + 1 - t.node.next)
}

func (t *trial) hasEnded() bool { return t.node.halted != nil || t.loopErr != nil }

func (t *trial) loopState() (isBusy, hasEnded bool) {
	t.server.locked(func() { isBusy, hasEnded = t.isLoopBusy, !t.isLoopBusy && t.hasEnded() })
	return isBusy, hasEnded || t.server.fault.Load() != nil
}

// inLoop gives a step of Raft a goroutine, since the store may block it, or it may be the one that is parked.
func (t *trial) inLoop(words string, run func() error) *step {
	s := t.server
	return &step{words, func() {
		s.locked(func() { t.isLoopBusy = true })
		go func() {
			err := s.recovering(run)
			s.locked(func() { t.isLoopBusy, t.loopErr = false, err })
		}()
	}}
}

func (t *trial) appending(what string, proposer *caller) *step {
	s := t.server
	if proposer.racer.kind == "cutover" {
		what = "the cutover entry"
	}
	return t.inLoop("Raft appends "+what, func() error {
		entry, err := s.appendProposal(t.node, proposer)
		if err == nil {
			s.locked(func() {
				t.entries = append(t.entries, entry)
				t.proposers[uint64(entry.Index)] = proposer
			})
			t.advance(proposer, CutoverPhaseProposed)
			return nil
		}
		s.failProposal(proposer, err)
		if len(s.reasons(err)) > 0 {
			return nil // the store has refused the append, or the caller has left
		}
		return err
	})
}

func (t *trial) apply() error {
	s, n := t.server, t.node
	t.advance(t.proposers[n.next], CutoverPhaseApplied)
	_, err := s.commit(n, CommitArgs{To: U64(n.next)})
	if err == nil {
		_, err = s.apply(n, ApplyArgs{})
	}
	var halted *halt
	if errors.As(err, &halted) {
		return nil
	}
	return err
}

// elect skips a term, in which another leader has kept this log, and has appended nothing that survives.
func (t *trial) elect() error {
	s, n := t.server, t.node
	reply, err := s.role(n, RoleArgs{Is: "leader", Term: Some(U64(n.leader.term + 2))})
	if err == nil {
		s.locked(func() { t.entries = append(t.entries, *reply.Entry) })
	}
	return err
}

// stepDown tells the store in the same order as endTerm.
func (t *trial) stepDown() error {
	s, l := t.server, t.node.leader
	var leads bool
	var queued []*caller
	s.locked(func() {
		leads, l.leads = l.leads, false
		queued = append(t.admins.waiting(), t.users.waiting()...)
		for _, r := range t.calls {
			r.deposed = r.deposed || !r.returned
		}
	})
	for _, proposer := range queued {
		s.failProposal(proposer, ErrNotLeader)
	}
	t.leave(func(_ int, r racer) bool { return r.kind == "cutover" && !s.Decides.Outcomes })
	if leads {
		l.store.Follow()
	}
	t.leave(func(int, racer) bool { return true })
	return nil
}

// leave ends the contexts of some callers.
func (t *trial) leave(isChosen func(at int, r racer) bool) {
	var leaves []context.CancelFunc
	t.server.locked(func() {
		for at, r := range t.calls {
			if isChosen(at, *r) {
				r.left = r.left || !r.returned
				leaves = append(leaves, r.cancel)
			}
		}
	})
	for _, leave := range leaves {
		leave()
	}
}

// start runs a call of the store in a goroutine.
func (t *trial) start(source Caller, payload Hex) {
	go t.server.recovering(t.newCall(context.Background(), source, payload))
}
