package cutcheck

import (
	"fmt"
	"time"
)

// A goroutine that sleeps or reads a socket looks as blocked as one that waits for the gate. So the kit reports a wait
// only if the store's state explains it. Any other call gets time to go on, and then fails as a fault of the adapter.

// obstacles is what a call can be waiting for.
type obstacles struct {
	gated, gatedForAdmins    bool
	inFlight                 bool // another call has not returned, or the store counts a proposal as in flight
	unapplied, noOpUnapplied bool
	behindProposal           bool // another proposal waits for its append, or another write for its apply
}

// delayAdmin allows for a leader that runs cutovers and key changes one at a time.
func (o obstacles) delayAdmin() bool { return o.gated || o.gatedForAdmins || o.inFlight || o.unapplied }

// usersGate returns "open", "closed", or "" if the store does not report its gate.
func usersGate(n *node) string { return OrZero(n.store.State().Gate).Users }

func (s *server) obstaclesOf(n *node, c *caller) obstacles {
	state := n.store.State()
	o := obstacles{
		inFlight:      OrZero(state.InFlight) > 0,
		unapplied:     state.Applied < state.Log.Last,
		noOpUnapplied: uint64(state.Applied) < n.leader.noOp,
	}
	s.locked(func() {
		for _, other := range n.leader.tickets {
			o.inFlight = o.inFlight || other != c && !other.returned
			o.behindProposal = o.behindProposal || other != c && other.holdsTurn()
		}
		for _, other := range n.leader.running() {
			o.inFlight = o.inFlight || &other.caller != c
			o.behindProposal = o.behindProposal || &other.caller != c && other.proposal != nil
		}
	})
	if state.Gate == nil {
		o.gated = o.inFlight || o.unapplied
	} else {
		o.gated, o.gatedForAdmins = state.Gate.Users == "closed", state.Gate.Admins == "closed"
	}
	return o
}

func isUser(source Caller) bool {
	return source == CallerClientWrite || source == CallerForwardedWrite || source == CallerLeaseRenewal
}

// awaitProposal waits until a write has proposed or returned, or has a reason to wait.
func (s *server) awaitProposal(n *node, t *caller) {
	explained := obstacles.delayAdmin
	if isUser(t.source) {
		explained = func(o obstacles) bool { return o.gated || o.noOpUnapplied || o.behindProposal }
	}
	s.await(n, t, "Propose to call Raft.Propose or to return", func() bool { return false }, explained)
}

// queued tells the suite that the store proposes in order, as behind a mutex, so that no call overtakes another.
const queued = "behind-earlier-proposal"

// holdsTurn says whether a queue may be waiting for this ticket. It needs server.busy.
func (t *caller) holdsTurn() bool {
	return t.proposal != nil || isUser(t.source) && t.entry != nil && !t.returned
}

// waitOf says what a new ticket that has not proposed waits for; "": the store has counted it, and then queued it.
func (s *server) waitOf(n *node, t *caller, inFlightBefore *int64) string {
	o, state := s.obstaclesOf(n, t), n.store.State()
	switch {
	case !o.behindProposal || !isUser(t.source) && o.gatedForAdmins:
		return "cutover-in-progress"
	case !isUser(t.source):
		return queued // the kit cannot tell a queue from a lock that admin calls share
	case inFlightBefore != nil && OrZero(state.InFlight) > *inFlightBefore:
		return ""
	case OrZero(state.Gate).Users == "closed":
		return "cutover-in-progress"
	}
	return queued
}

// awaitTurn gives a ticket that has waited the time to reach Raft. It fails if that one is still in the store's queue.
func (s *server) awaitTurn(n *node, t *caller) error {
	isWaiting := func() bool { return t.entry == nil && t.proposal == nil && !t.returned }
	if t.state != "" || !s.holds(isWaiting) {
		return nil
	}
	s.settle(func() bool { return !isWaiting() })
	if t.isQueued {
		s.awaitProposal(n, t)
	}
	if t.isQueued && s.holds(isWaiting) {
		return Refuse(queued)
	}
	s.resolve(n)
	return nil
}

// awaitStep waits until a cutover has paused, proposed, asked a member or returned, or has a reason to wait.
func (s *server) awaitStep(n *node, c *call, probes map[string]chan *CapabilityReport) {
	begun := time.Now()
	paused := func() bool { return c.stop != "" || c.free || len(probes) > 0 }
	s.await(n, &c.caller, fmt.Sprintf("the cutover to go on from the phase %q", c.phase), paused, func(o obstacles) bool {
		if c.entry != nil {
			return o.unapplied
		}
		o.gated = o.gated && c.wasGated // a gate that the call has closed itself explains nothing
		return o.delayAdmin() || c.phase != CutoverPhaseIdle && s.waitsForTimer(n, begun)
	})
}

// waitsForTimer says whether a barrier polls or backs off on the suite's clock. The first such wait also gets real
// time, since the timer may be unrelated.
func (s *server) waitsForTimer(n *node, begun time.Time) bool {
	if !n.clock.isDueWithin(longestPoll) {
		return false
	}
	s.hasWaitedForTimer = s.hasWaitedForTimer || time.Since(begun) > patience/2
	return s.hasWaitedForTimer
}

func (s *server) await(n *node, c *caller, expected string, paused func() bool, explained func(obstacles) bool) {
	deadline := time.Now().Add(patience)
	for {
		var arrived bool
		s.locked(func() { arrived = c.returned || c.proposal != nil || paused() })
		if arrived || explained(s.obstaclesOf(n, c)) {
			return
		}
		if time.Now().After(deadline) {
			s.fail(&Fault{Message: fmt.Sprintf("expected %s, but it still waits after %v, and no closed gate, "+
				"proposal in flight or unapplied entry explains that. Look for a deadlock, and check Gate and InFlight "+
				"in State. If the store is only slow, set Polls and run with --slow", expected, patience)})
			return
		}
		time.Sleep(2 * time.Millisecond)
		s.settle(nil)
	}
}
