package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	cutcheck "cutcheck/adapters/go-kit"
)

const (
	protocolVersion = 1
	maxAsking       = 5 * time.Second // for all members together
)

type (
	configuration = cutcheck.MembersArgs
	report        = cutcheck.CapabilityReport
)

// Configure takes the members of the group from the Raft core.
func (n *node) Configure(c configuration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.configuration, n.groups = c, int64(c.Groups)
}

// GetCapability says whether this node can take a cutover. A halted node answers too (base/halted-replica).
func (n *node) GetCapability() (report, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.capability()
}

func (n *node) capability() (report, error) {
	capable := n.encryption && n.kek != nil
	own := report{
		EncryptionCapable: &capable,
		SidecarPresent:    cutcheck.Some(n.sidecar.exists()),
		FullNodeID:        cutcheck.Some(cutcheck.U64(n.id)),
		LocalEpoch:        cutcheck.Some(uint32(n.epochs[forRaft])),
		ProtocolVersion:   cutcheck.Some[uint32](protocolVersion),
		KekOpened:         cutcheck.Some(n.kek != nil),
		RaftDekLoaded:     cutcheck.Some(n.keys[n.sidecar.Active.Raft] != nil),
		GroupCount:        cutcheck.Some(uint32(n.groups)),
		AppliedIndex:      cutcheck.Some(cutcheck.U64(n.state.Applied)),
	}
	if n.repaired && capable && !n.sidecar.exists() { // repair/kept-yes
		return own, n.saveSidecar(n.sidecar.edit())
	}
	return own, nil
}

// askMembers has steps 1 and 2 of 6E-1/capability-check, and releases mu while the members answer.
// It returns their reports in the order of the configuration, with nil for a member that did not answer.
func (n *node) askMembers(ctx context.Context, c configuration) ([]*report, error) {
	if len(c.Members) == 0 {
		return nil, errMembersUnknown
	}
	limited, stop := n.clock.Timeout(ctx, maxAsking)
	defer stop()
	answers := make([]*report, len(c.Members))
	var asking sync.WaitGroup
	for i, member := range c.Members {
		if nodeID(member.Node) == n.id {
			continue
		}
		asking.Add(1)
		go func(i int, member string) {
			defer asking.Done()
			answers[i] = answered(cutcheck.AskMember(limited, member))
		}(i, member.Node)
	}
	n.unlocked(asking.Wait)
	for i, member := range c.Members {
		if nodeID(member.Node) == n.id {
			answers[i] = answered(n.capability())
		}
	}
	return answers, context.Cause(ctx)
}

func answered(r report, err error) *report {
	if err != nil {
		return nil
	}
	return &r
}

// checkAnswers is step 3.
func (n *node) checkAnswers(c configuration, answers []*report) (reports []report, err error) {
	for i, member := range c.Members {
		if err := n.checkReport(nodeID(member.Node), answers[i]); err != nil {
			return nil, fmt.Errorf("member %s: %w", member.Node, err)
		}
		reports = append(reports, *answers[i])
	}
	if n.repaired {
		return reports, n.checkAllCanRegister(c)
	}
	return reports, nil
}

func isReportOf(member uint64, r *report) bool {
	if r == nil {
		return false
	}
	id := uint64(cutcheck.OrZero(r.FullNodeID))
	return id == 0 || id == member
}

func (n *node) checkReport(member uint64, r *report) error {
	if !isReportOf(member, r) {
		return errMemberUnreachable
	}
	epoch := cutcheck.OrZero(r.LocalEpoch)
	row, _ := n.state.Registry.get(n.sidecar.Active.Raft, member)
	// A repaired leader raises its own epoch before it proposes.
	behindItsRow := row.Node == member && epoch < uint32(row.LastSeen) && !(n.repaired && member == n.id)
	switch {
	case !cutcheck.OrZero(r.EncryptionCapable), n.repaired && !n.attests(*r):
		return errMemberNotCapable
	case epoch > lastEpoch, behindItsRow:
		return because(errMemberNotCapable, errEpochOutOfRange)
	}
	return nil
}
