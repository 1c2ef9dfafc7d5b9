package main

import (
	"context"
	"errors"

	cutcheck "cutcheck/adapters/go-kit"
)

// EnableRaftEnvelope is the call of the operator. The numbers are those of its checks in the spec.
func (n *node) EnableRaftEnvelope(
	ctx context.Context, request cutcheck.EnableRequest, _ cutcheck.Ask, reached cutcheck.Barrier,
) (response cutcheck.EnableResponse, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.halted:
		return response, errHalted
	case n.leader == nil: // 1
		return response, errNotLeader
	case request.ProposerNodeID == 0: // 2
		return response, invalid(errProposerAbsent)
	case request.ProposerLocalEpoch > lastEpoch:
		return response, invalid(errEpochOutOfRange)
	}
	ctx, stop := n.leader.during(ctx)
	defer stop()

	if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 { // 3 to 8
		return n.alreadyActive(), err
	}
	asked := n.configuration
	answers, err := n.askMembers(ctx, asked) // 9
	if err != nil {
		return response, err
	}
	if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 { // another call may have been faster
		return n.alreadyActive(), err
	}
	if response.Members, err = n.checkAnswers(asked, answers); err != nil {
		return response, err
	}

	call := &cutoverCall{asked: &asked}
	named := cutcheck.Writer{Node: request.ProposerNodeID, Epoch: uint16(request.ProposerLocalEpoch)}
	if !n.repaired {
		call.proposer = &named
	}
	if response.AppliedIndex, err = n.runBarrier(ctx, call, reached); err != nil {
		return response, err
	}
	if used := call.proposer; used.Node != named.Node || used.Epoch != named.Epoch {
		response.Proposer = &cutcheck.WriterRegistryEntry{
			FullNodeID: cutcheck.Some(cutcheck.U64(used.Node)), LocalEpoch: cutcheck.Some(uint32(used.Epoch)),
		}
	}
	return response, nil
}

// Cutover is the same call without a request and without the capability check. It returns the cutover index.
func (n *node) Cutover(ctx context.Context, reached cutcheck.Barrier) (uint64, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 {
		return n.sidecar.Cutover, err
	}
	ctx, stop := n.leader.during(ctx)
	defer stop()
	return n.runBarrier(ctx, &cutoverCall{}, reached)
}

// checkMayCutOver has the checks that need neither the request nor the members. A recorded cutover is no error.
func (n *node) checkMayCutOver() error {
	switch {
	case n.halted:
		return errHalted
	case n.leader == nil:
		return errNotLeader
	case n.sidecar.Active.Raft == 0:
		return errNotBootstrapped
	case !n.repaired && n.sidecar.Cutover != 0: // the design document answers without a look at the gate
		return nil
	case !n.gateOpen(sourceUser):
		return errCutoverInProgress
	case n.sidecar.Cutover == 0 && n.groups != 1:
		return errManyGroups
	}
	return nil
}

func (n *node) alreadyActive() cutcheck.EnableResponse {
	return cutcheck.EnableResponse{AppliedIndex: n.sidecar.Cutover, WasAlreadyActive: true}
}

var errInvalidRequest = errors.New("invalid request")

func invalid(cause error) error { return because(errInvalidRequest, cause) }

// codes is the table of 6E-1/admin-codes. The first match counts.
var codes = []struct {
	code   string
	errors []error
}{
	{"UNKNOWN", []error{cutcheck.ErrUnknown}},
	{"INVALID_ARGUMENT", []error{errInvalidRequest}},
	{"UNAVAILABLE", []error{errCutoverInProgress, errLeaderNotReady, errHoldExpired, errHalted, errFormNotDue}},
	{"CANCELLED", []error{context.Canceled}},
	{"DEADLINE_EXCEEDED", []error{context.DeadlineExceeded}},
	{"INTERNAL", []error{errStoreFailure, errWriteFailed}},
}

// Code returns the gRPC code of an error.
func (n *node) Code(err error) string {
	for _, row := range codes {
		for _, known := range row.errors {
			if errors.Is(err, known) {
				return row.code
			}
		}
	}
	return "FAILED_PRECONDITION"
}
