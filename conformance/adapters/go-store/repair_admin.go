package main

import (
	"context"
	"errors"
	"slices"

	cutcheck "cutcheck/adapters/go-kit"
)

// firstReservedEpoch leaves a node 1,000 starts, which no request may use up.
const firstReservedEpoch = lastEpoch - 1000

// checkMayJoin has repair/members-keep-starting for a join, and rules 5 and 6 of repair/bound-evidence.
func (n *node) checkMayJoin(ctx context.Context, joining string, isMember bool) error {
	asked := configuration{Members: []cutcheck.MembersMember{{Node: joining}}}
	switch {
	case n.collidesWithMember(nodeID(joining)):
		return errNodeID16Taken
	case n.sidecar.Active.Storage == 0:
		return faultIf(!n.leaderReady() || n.hasUnapplied(isEncryptionEntry), errConfigurationChanged)
	case isMember:
		return n.requireReports(ctx, asked, n.checkReport)
	}
	if err := n.requireReports(ctx, asked, checkKeylessReport); err != nil {
		return err
	}
	if err := n.awaitEarlierEntries(ctx); err != nil {
		return err
	}
	return faultIf(n.hasTakenRow(nodeID(joining), n.state.Keys...), errNodeID16Taken)
}

// checkKeylessReport is checkReport for a bootstrap or a join, before which a node needs no key.
func checkKeylessReport(member uint64, r *report) error {
	switch {
	case !isReportOf(member, r):
		return errMemberUnreachable
	case !cutcheck.OrZero(r.EncryptionCapable), !canTakeKeys(*r):
		return errMemberNotCapable
	case cutcheck.OrZero(r.LocalEpoch) > lastEpoch:
		return because(errMemberNotCapable, errEpochOutOfRange)
	}
	return nil
}

// checkWriters is repair/members-keep-starting for the writers of a request.
func (n *node) checkWriters(writers []cutcheck.Writer) error {
	for _, w := range writers {
		r, _ := n.state.Registry.get(w.Key, w.Node)
		hasReachedIt := r.Node == w.Node && r.LastSeen >= w.Epoch
		if w.Epoch == lastEpoch || w.Epoch >= firstReservedEpoch && !hasReachedIt {
			return errEpochExhausted
		}
		if n.collidesWithMember(w.Node) {
			return errNodeID16Taken
		}
	}
	return nil
}

func (n *node) collidesWithMember(id uint64) bool {
	collides := func(member uint64) bool { return member != id && uint16(member) == uint16(id) }
	return slices.ContainsFunc(n.memberIDs(), collides)
}

func (n *node) hasMemberWithTakenRow(key uint32) bool {
	return slices.ContainsFunc(n.memberIDs(), func(member uint64) bool { return n.hasTakenRow(member, key) })
}

// deriveProposer is rule 1 of repair/derived-identity.
func (n *node) deriveProposer(key uint32, p purpose) (self cutcheck.Writer, err error) {
	if n.closedByLog() { // the gate comes before the epoch
		return self, errCutoverInProgress
	}
	if p == forRaft {
		err = n.claimEpoch()
	}
	if r, _ := n.state.Registry.get(key, n.id); err == nil && r.Node == n.id && r.LastSeen > n.epochs[p] {
		err = n.takeEpochsAbove(map[purpose]uint16{p: r.LastSeen})
	}
	return cutcheck.Writer{Key: key, Node: n.id, Epoch: n.epochs[p]}, err
}

// registerItself is repair/registers-itself. Whatever becomes of the registration, the RPC's entry is not appended yet.
func (n *node) registerItself(ctx context.Context) error {
	_, err := n.proposeChange(ctx, registrationOf(n.self()[0]), nil)
	if errors.Is(err, cutcheck.ErrUnknown) {
		return firstFault(context.Cause(ctx), errNotRegistered)
	}
	return err
}
