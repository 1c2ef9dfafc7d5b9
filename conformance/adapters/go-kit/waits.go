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
		}
		for _, other := range n.leader.running() {
			o.inFlight = o.inFlight || &other.caller != c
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
func (s *server) awaitProposal(n *node, t *caller, source Caller) {
	explained := obstacles.delayAdmin
	if isUser(source) {
		explained = func(o obstacles) bool { return o.gated || o.noOpUnapplied }
	}
	s.await(n, t, "Propose to call Raft.Propose or to return", func() bool { return false }, explained)
}

// awaitStep waits until a cutover has paused, proposed, asked a member or returned, or has a reason to wait.
func (s *server) awaitStep(n *node, c *call, probes map[string]chan *CapabilityReport) {
	paused := func() bool { return c.stop != "" || c.free || len(probes) > 0 }
	s.await(n, &c.caller, fmt.Sprintf("the cutover to go on from the phase %q", c.phase), paused, func(o obstacles) bool {
		if c.entry != nil {
			return o.unapplied
		}
		o.gated = o.gated && c.wasGated // a gate that the call has closed itself explains nothing
		return o.delayAdmin()
	})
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
