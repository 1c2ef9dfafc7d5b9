package main

import (
	"context"

	cutcheck "cutcheck/adapters/go-kit"
)

// source is the source tag of a proposal.
type source int

const (
	sourceUser source = iota
	sourceEncryptionAdmin
)

func sourceOf(caller cutcheck.Caller) source {
	switch caller {
	case cutcheck.CallerClientWrite, cutcheck.CallerForwardedWrite, cutcheck.CallerLeaseRenewal:
		return sourceUser
	}
	return sourceEncryptionAdmin
}

// Propose returns when the payload is applied. A registration without a payload is that of this run.
func (n *node) Propose(ctx context.Context, caller cutcheck.Caller, payload []byte) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.leader
	if n.halted {
		return errHalted
	}
	if l == nil {
		return errNotLeader
	}
	ctx, stop := l.during(ctx)
	defer stop()
	if caller == cutcheck.CallerRegistration && payload == nil {
		if n.closedByLog() { // the gate comes before the epoch
			return errCutoverInProgress
		}
		if err := n.claimEpoch(); err != nil {
			return err
		}
		if n.sidecar.Active.Raft == 0 {
			return errNotBootstrapped
		}
		payload = n.ownRegistration()
	}
	p, err := n.accept(l, sourceOf(caller), payload)
	if err != nil {
		return err
	}
	defer delete(l.pending, p.id)
	wait, stopWaiting := n.bounded(ctx, maxWait, context.DeadlineExceeded)
	defer stopWaiting()
	if err := n.submit(wait, p); err != nil {
		return err
	}
	return n.awaitResult(ctx, p)
}

// accept asks the gate, fixes the form and counts the proposal, in one step.
func (n *node) accept(l *leadership, from source, payload []byte) (*proposal, error) {
	if n.leader != l {
		return nil, errNotLeader
	}
	if !n.gateOpen(from) {
		return nil, errCutoverInProgress
	}
	if n.repaired && !n.wrap && looksLikeEnvelope(payload) { // repair/stray-envelope-halts
		return nil, errRequestInvalid
	}
	body, key, err := n.wrapIfDue(payload)
	if err != nil {
		return nil, err
	}
	n.proposalID++
	p := &proposal{id: n.proposalID, source: from, payload: payload, key: key, data: encodeProposal(n.proposalID, body)}
	l.pending[p.id] = p
	return p, nil
}

func (n *node) gateOpen(from source) bool {
	blocked := n.leader != nil && n.leader.blockedBy != nil
	return !n.closedByLog() && (!blocked || from == sourceEncryptionAdmin)
}

// inFlight counts the user proposals that are accepted and not appended.
func (n *node) inFlight() (count int64) {
	if n.leader == nil {
		return 0
	}
	for _, p := range n.leader.pending {
		if p.source == sourceUser && p.index == 0 {
			count++
		}
	}
	return count
}
