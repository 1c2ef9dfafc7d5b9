package cutcheck

import (
	"errors"
	"fmt"
)

// A compaction or an install may leave the memory right and the disk wrong. So the suite can ask for a restart after a
// schedule.

// restart closes the copy, starts it on the same directory, and lets it replay its log. No call may be stalled.
func (t *trial) restart() (*PreemptRestart, error) {
	s, old := t.server, t.node
	restart := &PreemptRestart{Before: stateForRestart(old, t.lastState)}
	_ = t.stepDown()
	s.yieldToStore()
	t.isClosed = true
	if err := old.store.Close(); err != nil {
		return nil, err
	}
	n, _, err := s.start(old.id, old.opened, old.past)
	if n == nil {
		return s.failedRestart(restart, err), nil
	}
	defer n.store.Close()
	if err == nil {
		_, err = s.commit(n, CommitArgs{To: U64(t.last)})
	}
	if err == nil {
		_, err = s.apply(n, ApplyArgs{})
	}
	var halted *halt
	switch {
	case errors.As(err, &halted):
		restart.Halted = &PreemptHalted{Reasons: halted.reasons, Index: U64(halted.index)}
	case err != nil:
		return s.failedRestart(restart, err), nil
	default:
		state := n.store.State()
		restart.After = Some(stateForRestart(n, state))
		if t.lastState.Chain != nil && state.Chain == nil {
			restart.After.Chain = nil // the kit's chain must not stand in for one that the store has lost
		}
	}
	return restart, nil
}

// failedRestart puts even an error without a reason into the answer, so that it fails only the check of the restart.
func (s *server) failedRestart(restart *PreemptRestart, err error) *PreemptRestart {
	if restart.Refused = s.reasons(err); len(restart.Refused) == 0 {
		restart.Refused, restart.Error = nil, fmt.Sprintf("%q", err)
	}
	return restart
}

func stateForRestart(n *node, state StateReply) RestartState {
	kept := RestartState{
		Applied: state.Applied, Chain: n.chain(state), LeaseMs: state.LeaseMs, Cutover: state.Cutover,
		LogFirst: Some(OrZero(state.Log).First), State: &state,
	}
	if sidecar := OrZero(state.Sidecar).Value; sidecar != nil {
		kept.SidecarIndex = Some(sidecar.Index)
	}
	return kept
}
