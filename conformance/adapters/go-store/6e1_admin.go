package main

import (
	"context"
	"errors"
	"fmt"

	cutcheck "cutcheck/adapters/go-kit"
)

type (
	adminRequest = cutcheck.AdminRequest
	adminResult  = cutcheck.AdminResult
)

// ServeAdmin serves the RPCs about keys and writers. The numbers in this file are those of 6E-1/admin-checks.
func (n *node) ServeAdmin(ctx context.Context, call cutcheck.AdminCall) (adminResult, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.halted:
		return adminResult{}, errHalted
	case call.RPC == "GetSidecarState":
		return n.getSidecarState()
	case n.leader == nil: // 1
		return adminResult{}, errNotLeader
	}
	if err := validateRequest(call.RPC, call.Request); err != nil { // 2
		return adminResult{}, invalid(err)
	}
	ctx, stop := n.leader.during(ctx)
	defer stop()
	switch call.RPC {
	case "ResyncSidecar":
		return n.resyncSidecar(ctx, call.Request)
	case "BootstrapEncryption":
		return n.bootstrapEncryption(ctx, call.Request)
	case "RotateDEK":
		return n.rotateDEK(ctx, call.Request)
	case "RegisterEncryptionWriter":
		return n.registerEncryptionWriter(ctx, call.Request)
	case "EnableStorageEnvelope":
		return n.enableStorageEnvelope(ctx, call.Request)
	}
	return adminResult{}, fmt.Errorf("expected an RPC of the admin service, got %q", call.RPC)
}

func (n *node) bootstrapEncryption(ctx context.Context, request adminRequest) (result adminResult, err error) {
	c := cutcheck.Change{Does: cutcheck.Bootstrap, Keys: []cutcheck.WrappedKey{
		{ID: *request.StorageDekID, Wrapped: request.WrappedStorageDek},
		{ID: *request.RaftDekID, Wrapped: request.WrappedRaftDek},
	}}
	for _, named := range request.WriterBatch {
		c.Writers = append(c.Writers, writerUnder(c.Keys[0].ID, named), writerUnder(c.Keys[1].ID, named))
	}
	asked := n.configuration
	if n.repaired {
		if err := n.checkWriters(c.Writers); err != nil { // 5
			return result, err
		}
		if err := n.requireReports(ctx, asked, checkKeylessReport); err != nil { // 6
			return result, err
		}
	}
	return n.proposeChange(ctx, c, &asked)
}

func (n *node) rotateDEK(ctx context.Context, request adminRequest) (result adminResult, err error) {
	key := cutcheck.WrappedKey{ID: *request.NewDekID, Wrapped: request.WrappedNewDek}
	if err := n.awaitEarlierEntries(ctx); err != nil {
		return result, err
	}
	if n.repaired && n.hasMemberWithTakenRow(key.ID) { // 8
		return result, errNodeID16Taken
	}
	return n.proposeWithProposer(ctx, request, cutcheck.Change{
		Does: cutcheck.Rotation, Key: key.ID, Purpose: uint8(*request.Purpose), Keys: []cutcheck.WrappedKey{key},
	})
}

func (n *node) registerEncryptionWriter(ctx context.Context, request adminRequest) (result adminResult, err error) {
	c := registrationOf(writerUnder(*request.DekID, request.Writers[0]))
	if n.repaired { // 5
		if n.keys[c.Key] == nil {
			return result, errKeyNotInSidecar
		}
		if err := n.checkWriters(c.Writers); err != nil {
			return result, err
		}
	}
	return n.proposeChange(ctx, c, nil)
}

func registrationOf(w cutcheck.Writer) cutcheck.Change {
	return cutcheck.Change{Does: cutcheck.Registration, Key: w.Key, Writers: []cutcheck.Writer{w}}
}

func (n *node) enableStorageEnvelope(ctx context.Context, request adminRequest) (result adminResult, err error) {
	if n.sidecar.Active.Storage == 0 { // 3
		return result, errNotBootstrapped
	}
	if n.hasStorageCutover() { // 4
		return n.storageAlreadyActive(), nil
	}
	var summary []cutcheck.AdminResponseCapabilitySummary
	err = n.requireReports(ctx, n.configuration, func(member uint64, r *report) error { // 6
		summary = append(summary, summaryOfReport(cutcheck.OrZero(r)))
		return n.checkReport(member, r)
	})
	if err == nil {
		err = n.awaitEarlierEntries(ctx)
	}
	if ctx.Err() == nil && n.hasStorageCutover() { // another call was faster
		return n.storageAlreadyActive(), nil
	}
	if err != nil {
		return result, err
	}
	// An earlier entry may have rotated the key, so it is read after the wait.
	c := cutcheck.Change{Does: cutcheck.StorageCutover, Key: n.sidecar.Active.Storage, Purpose: cutcheck.PurposeStorage}
	switch result, err = n.proposeWithProposer(ctx, request, c); {
	case err != nil:
		return result, err
	case !n.hasStorageCutover():
		return result, errCutoverKeyStale
	case n.sidecar.StorageCutover != uint64(*result.Response.AppliedIndex):
		return n.storageAlreadyActive(), nil
	}
	result.Response.CapabilitySummary = summary
	return result, nil
}

func (n *node) hasStorageCutover() bool {
	if n.repaired {
		return n.state.StorageCutover != 0
	}
	return n.sidecar.StorageActive
}

func (n *node) storageAlreadyActive() adminResult {
	index := n.sidecar.StorageCutover
	isUnknown := index == 0
	if isUnknown {
		index = n.sidecar.Index
	}
	return adminResult{Response: cutcheck.AdminResponse{
		AppliedIndex: someU64(index), WasAlreadyActive: cutcheck.Some(true), CutoverIndexUnknown: &isUnknown,
	}}
}

func summaryOfReport(r report) cutcheck.AdminResponseCapabilitySummary {
	return cutcheck.AdminResponseCapabilitySummary{
		FullNodeID: r.FullNodeID, EncryptionCapable: r.EncryptionCapable,
		BuildSha: r.BuildSha, SidecarPresent: r.SidecarPresent,
	}
}

// requireReports asks the members of a configuration, and returns the first objection to an answer.
func (n *node) requireReports(ctx context.Context, c configuration, check func(member uint64, r *report) error) error {
	answers, err := n.askMembers(ctx, c)
	if err != nil {
		return err
	}
	for i, member := range c.Members {
		if err := check(nodeID(member.Node), answers[i]); err != nil {
			return fmt.Errorf("member %s: %w", member.Node, err)
		}
	}
	return nil
}

// awaitEarlierEntries is check 7. It does not wait for a cutover entry, at which the gate refuses the RPC.
func (n *node) awaitEarlierEntries(ctx context.Context) error {
	err := n.await(ctx, func() bool {
		return !n.repaired || n.closedByLog() || n.leaderReady() && !n.hasPendingKeyEntry()
	})
	if err == nil && n.leader == nil { // the context ends a moment after the term
		return errNotLeader
	}
	return err
}

// hasPendingKeyEntry counts accepted entries too, since the second of two would be refused at its append.
func (n *node) hasPendingKeyEntry() bool {
	for _, p := range n.leader.pending {
		if p.index == 0 && isEncryptionEntry(p.payload) && !isCutoverEntry(p.payload) {
			return true
		}
	}
	return n.hasUnapplied(isEncryptionEntry)
}

// proposeWithProposer proposes a rotation or a storage cutover, each of which registers one writer.
func (n *node) proposeWithProposer(
	ctx context.Context, request adminRequest, c cutcheck.Change,
) (result adminResult, err error) {
	named := writerUnder(c.Key, proposerIn(request))
	used := named
	if n.repaired {
		if used, err = n.deriveProposer(c.Key, purposeOf(c.Purpose)); err != nil {
			return result, err
		}
	}
	c.Writers = []cutcheck.Writer{used}
	result, err = n.proposeChange(ctx, c, nil)
	if used != named {
		result.Proposer = &namedWriter{FullNodeID: someU64(used.Node), LocalEpoch: cutcheck.Some(uint32(used.Epoch))}
	}
	return result, err
}

// proposeChange returns when the entry of an RPC is applied (6E-1/admin-entries). MayAppend makes check 8.
func (n *node) proposeChange(ctx context.Context, c cutcheck.Change, asked *configuration) (adminResult, error) {
	if err := n.awaitEarlierEntries(ctx); err != nil {
		return adminResult{}, err
	}
	l := n.leader
	p, err := n.accept(l, sourceEncryptionAdmin, c.Payload())
	if errors.Is(err, errNotRegistered) {
		if err = n.registerItself(ctx); err == nil {
			return n.proposeChange(ctx, c, asked)
		}
	}
	if err != nil {
		return adminResult{}, err
	}
	p.asked = asked
	defer delete(l.pending, p.id)
	wait, stopWaiting := n.bounded(ctx, maxWait, context.DeadlineExceeded)
	defer stopWaiting()
	if err := n.submit(wait, p); err != nil {
		return adminResult{}, err
	}
	return adminResult{Response: cutcheck.AdminResponse{AppliedIndex: someU64(p.index)}}, n.awaitResult(ctx, p)
}

func someU64(value uint64) *cutcheck.U64 { return cutcheck.Some(cutcheck.U64(value)) }
