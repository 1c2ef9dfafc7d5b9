package main

import (
	"context"
	"sync"

	cutcheck "cutcheck/adapters/go-kit"
)

// runBarrier takes the six steps of the quiescence barrier.
func (n *node) runBarrier(ctx context.Context, reached cutcheck.Barrier) (uint64, error) {
	l := n.leader

	// 1. Block users, until step 6 opens the gate again.
	l.blocked = true
	release := sync.OnceFunc(func() { l.blocked = false })
	defer release()
	ctx, stop := n.bounded(ctx, maxHold, errHoldExpired)
	defer stop()
	reached(ctx, "gated")

	// 2. Drain.
	if err := n.await(ctx, func() bool { return n.inFlight() == 0 }); err != nil {
		return 0, err
	}
	reached(ctx, "drained")

	// 3. Propose the cutover entry.
	if err := n.await(ctx, func() bool { return !n.repaired || n.leaderReady() }); err != nil {
		return 0, err
	}
	if err := n.claimEpoch(); err != nil {
		return 0, err
	}
	p, err := n.accept(l, sourceEncryptionAdmin, n.cutoverEntry())
	if err != nil {
		return 0, err
	}
	defer delete(l.pending, p.id)
	if err := n.submit(ctx, p); err != nil {
		return 0, err
	}
	if n.repaired {
		release() // the log keeps the gate closed
	}

	// 4. Wait until it is applied. From here on, the steps go on without the caller.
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
