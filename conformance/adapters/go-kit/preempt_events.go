package cutcheck

import (
	"context"
	"fmt"
)

// The events of a schedule: calls of the store, and the steps of a Raft node. preempt_raft.go takes those steps.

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
		return t.busyLanes != 0 || t.waiting() > len(t.admins.waiting())+len(t.users.waiting())+t.unapplied()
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
		return &step{"a write starts", func() { t.start(CallerClientWrite, shift(&t.args.Writes, nil)) }}
	case PreemptEventLease:
		return &step{"a lease renewal starts", func() { t.start(CallerLeaseRenewal, shift(&t.args.Writes, nil)) }}
	case PreemptEventCutover:
		return &step{"a cutover call starts", func() { t.start(cutoverCall, nil) }}
	case PreemptEventEnable:
		return &step{"a call of EnableRaftEnvelope starts", func() { t.start(enableCall, nil) }}
	case PreemptEventRotation:
		return &step{"a rotation starts", func() { t.start(CallerRotation, shift(&t.args.Rotations, t.args.Rotation)) }}
	case PreemptEventRegistration:
		return &step{"a registration starts", func() { t.start(CallerRegistration, nil) }}
	case PreemptEventCancel:
		return &step{"the caller leaves", t.cancel}
	case PreemptEventRaft:
		apply, appending := t.nextApply(), t.nextAppend()
		if apply == nil || appending != nil && OrZero(t.args.Pipelined) {
			return appending
		}
		return apply
	case PreemptEventApply:
		return t.nextApply()
	case PreemptEventAppend:
		return t.nextAppend()
	case PreemptEventCompaction:
		return t.raftStep(event, "the log is compacted", t.compact)
	}
	switch {
	case event == PreemptEventStepDown && n.leads():
		return t.raftStep(event, "the node steps down", t.stepDown)
	case event == PreemptEventElection && !n.leads():
		return t.raftStep(event, "the node is elected again", t.elect)
	case event == PreemptEventInstall && !n.leads():
		return t.raftStep(event, "the node installs a snapshot", t.install)
	}
	return nil
}

func (t *trial) nextApply() *step {
	if t.unapplied() == 0 {
		return nil
	}
	return t.raftStep(PreemptEventApply, fmt.Sprint("Raft applies entry ", t.handedOver+1), t.apply)
}

// nextAppend lets an admin entry overtake every write that the drain has not waited for.
func (t *trial) nextAppend() *step {
	what, proposer := "an admin entry", t.admins.first()
	if proposer == nil {
		what, proposer = "a write", t.users.first()
	}
	if proposer == nil {
		return nil
	}
	if proposer.racer.kind == "cutover" {
		what = "the cutover entry"
	}
	return t.raftStep(PreemptEventAppend, "Raft appends "+what, func() error { return t.append(proposer) })
}

// shift takes the first of some payloads.
func shift(payloads *[]Hex, otherwise Hex) Hex {
	if len(*payloads) == 0 {
		return otherwise
	}
	first := (*payloads)[0]
	*payloads = (*payloads)[1:]
	return first
}

// cancel lets the caller of the event First leave. If that event is no call, the latest caller that waits leaves.
func (t *trial) cancel() {
	leaver := t.first
	t.server.locked(func() {
		for _, r := range t.calls {
			if t.first == nil && r.waits() {
				leaver = r
			}
		}
	})
	t.cancelled = append(t.cancelled, leaver)
	t.leave(func(r *racer) bool { return r == leaver })
}

// leave ends the contexts of some callers.
func (t *trial) leave(isChosen func(r *racer) bool) {
	var leaves []context.CancelFunc
	t.server.locked(func() {
		for _, r := range t.calls {
			if isChosen(r) {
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
