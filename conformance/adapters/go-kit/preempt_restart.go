package cutcheck

import "errors"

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
		return s.refusedRestart(restart, err)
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
		return s.refusedRestart(restart, err)
	default:
		restart.After = Some(stateForRestart(n, n.store.State()))
	}
	return restart, nil
}

// refusedRestart makes an error without a reason a fault, as it is in an ordinary open.
func (s *server) refusedRestart(restart *PreemptRestart, err error) (*PreemptRestart, error) {
	if restart.Refused = s.reasons(err); len(restart.Refused) == 0 {
		return nil, err
	}
	return restart, nil
}

func stateForRestart(n *node, state StateReply) RestartState {
	kept := RestartState{
		Applied: state.Applied, Chain: n.chain(state), LeaseMs: state.LeaseMs, Cutover: state.Cutover,
		LogFirst: Some(OrZero(state.Log).First),
	}
	if sidecar := OrZero(state.Sidecar).Value; sidecar != nil {
		kept.SidecarIndex = Some(sidecar.Index)
	}
	return kept
}
