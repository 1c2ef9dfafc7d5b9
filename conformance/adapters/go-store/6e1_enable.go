package main

import (
	"context"

	cutcheck "cutcheck/adapters/go-kit"
)

// Cutover is the enable-raft-envelope call. It returns the cutover index.
func (n *node) Cutover(ctx context.Context, reached cutcheck.Barrier) (uint64, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.leader == nil:
		return 0, errNotLeader
	case n.sidecar.Active.Raft == 0:
		return 0, errNotBootstrapped
	case !n.gateOpen(sourceUser):
		return 0, errCutoverInProgress
	case n.sidecar.Cutover != 0:
		return n.sidecar.Cutover, nil
	case n.groups != 1:
		return 0, errManyGroups
	}
	return n.runBarrier(ctx, func(ctx context.Context, phase string) {
		n.unlocked(func() { reached(ctx, phase) })
	})
}
