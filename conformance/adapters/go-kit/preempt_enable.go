package cutcheck

import "context"

// The event enable is the operator's RPC, EnableRaftEnvelope. The copy is the only member of its group.

// prepareEnable configures that group, and makes a request that names the copy as the proposer.
func (rs *racers) prepareEnable() error {
	n := rs.node
	store, err := rs.server.adminOf(n)
	if err != nil {
		return err
	}
	store.Configure(MembersArgs{Index: n.store.State().Applied, Members: []MembersMember{{Node: n.id}}, Groups: 1})
	rs.server.yieldToStore()
	own, _ := store.GetCapability() // after an error, the store refuses the empty request, and the reply says so
	rs.enableRequest = EnableRequest{
		ProposerNodeID: uint64(OrZero(own.FullNodeID)), ProposerLocalEpoch: OrZero(own.LocalEpoch),
	}
	return nil
}

// enable makes the call, and returns the cutover index.
func (rs *racers) enable(ctx context.Context, reached Barrier) (uint64, error) {
	ctx = context.WithValue(ctx, askKey{}, Ask(rs.askItself))
	response, err := rs.node.store.(Admin).EnableRaftEnvelope(ctx, rs.enableRequest, rs.askItself, reached)
	return response.AppliedIndex, err
}

// askItself is the Ask of a race. As under gRPC, GetCapability runs in another goroutine, which its caller can leave.
func (rs *racers) askItself(ctx context.Context, member string) (CapabilityReport, error) {
	if member != rs.node.id {
		return CapabilityReport{}, ErrUnreachable
	}
	var report CapabilityReport
	answered := make(chan error, 1)
	go func() {
		answered <- rs.server.recovering(func() (err error) {
			report, err = rs.node.store.(Admin).GetCapability()
			return err
		})
	}()
	select {
	case err := <-answered:
		if err != nil {
			return CapabilityReport{}, ErrUnreachable
		}
		return report, nil
	case <-ctx.Done():
		return CapabilityReport{}, ctx.Err()
	}
}
