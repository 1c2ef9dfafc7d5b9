package main

import (
	"context"

	cutcheck "cutcheck/adapters/go-kit"
)

// cutoverCall is one run of the quiescence barrier.
type cutoverCall struct {
	asked    *configuration   // whose members said yes; nil: nobody was asked
	proposer *cutcheck.Writer // whom the entry registers; nil until step 3 derives it
}

// runBarrier takes the six steps of the quiescence barrier, and returns the cutover index.
func (n *node) runBarrier(ctx context.Context, call *cutoverCall, hook cutcheck.Barrier) (uint64, error) {
	l := n.leader
	reached := func(ctx context.Context, phase string) { n.unlocked(func() { hook(ctx, phase) }) }

	// 1. Block users.
	l.blockedBy = call
	p, err := n.appendCutover(ctx, l, call, reached)
	if err != nil {
		l.unblock(call)
		return 0, err
	}
	if n.repaired {
		l.unblock(call) // the log keeps the gate closed
	}

	// From here on, the steps go on without the caller.
	var index uint64
	var failure error
	var finished bool
	go func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		index, failure = n.finishCutover(l, p, reached)
		// 6. Open.
		l.unblock(call)
		delete(l.pending, p.id)
		finished = true
		n.notify()
	}()
	// The end of the term ends those steps too, and they say what is known then.
	cause := n.await(ctx, func() bool { return finished })
	if l.ctx.Err() != nil {
		cause = n.await(context.Background(), func() bool { return finished })
	}
	if !finished {
		return 0, because(cutcheck.ErrUnknown, cause)
	}
	return index, failure
}

// appendCutover takes steps 2 and 3. After an error, nothing was appended.
func (n *node) appendCutover(
	ctx context.Context, l *leadership, call *cutoverCall, reached cutcheck.Barrier,
) (*proposal, error) {
	ctx, stop := n.bounded(ctx, maxHold, errHoldExpired)
	defer stop()
	reached(ctx, "gated")

	// 2. Drain.
	if err := n.await(ctx, func() bool { return n.inFlight() == 0 }); err != nil {
		return nil, err
	}
	reached(ctx, "drained")

	// 3. Propose the cutover entry.
	if err := n.await(ctx, func() bool { return !n.repaired || n.leaderReady() }); err != nil {
		return nil, err
	}
	if err := n.claimEpoch(); err != nil {
		return nil, err
	}
	if call.proposer == nil {
		call.proposer = &n.self()[0]
	}
	p, err := n.accept(l, sourceEncryptionAdmin, n.cutoverEntry(*call.proposer))
	if err != nil {
		return nil, err
	}
	p.asked = call.asked
	if err := n.submit(ctx, p); err != nil {
		delete(l.pending, p.id)
		return nil, err
	}
	return p, nil
}

// finishCutover takes steps 4 and 5.
func (n *node) finishCutover(l *leadership, p *proposal, reached cutcheck.Barrier) (uint64, error) {
	// 4. Wait until the entry is applied.
	if err := n.awaitResult(l.ctx, p); err != nil {
		return 0, err
	}
	if n.sidecar.Cutover == 0 {
		return 0, errCutoverKeyStale
	}
	reached(l.ctx, "applied")

	// 5. Switch.
	n.wrap = true
	reached(l.ctx, "switched")
	return n.sidecar.Cutover, nil
}

// unblock releases the block of this call, and never that of another.
func (l *leadership) unblock(call *cutoverCall) {
	if l.blockedBy == call {
		l.blockedBy = nil
	}
}
