package main

import cutcheck "cutcheck/adapters/go-kit"

// self is this run as a writer under the active raft key.
func (n *node) self() []cutcheck.Writer {
	return []cutcheck.Writer{{Key: n.sidecar.Active.Raft, Node: n.id, Epoch: n.epochs[forRaft]}}
}

func (n *node) cutoverEntry(proposer cutcheck.Writer) []byte {
	proposer.Key = n.sidecar.Active.Raft
	return cutcheck.Change{
		Does: cutcheck.Cutover, Key: proposer.Key, Purpose: cutcheck.PurposeRaft, Writers: []cutcheck.Writer{proposer},
	}.Payload()
}

func isCutoverEntry(payload []byte) bool {
	c, _ := cutcheck.ReadChange(payload)
	return c != nil && c.Does == cutcheck.Cutover
}

// raftCutover records the index of the first cutover entry that names the active raft key.
func (a *applier) raftCutover(c *cutcheck.Change) error {
	if err := a.checkCutover(c, forRaft); err != nil {
		return err
	}
	if err := a.rejectAgain(c, a.state.Cutover); err != nil {
		return err
	}
	switch {
	case a.sidecar.Cutover == a.index: // replayed
		a.registerAgain(c.Writers[0])
		a.state.Cutover = a.index
	case a.sidecar.Cutover != 0: // 6E-1/first-cutover-wins
	case c.Key != a.active().Raft: // 6E-1/stale-key-no-op
	default:
		if err := a.register(c.Writers...); err != nil {
			return err
		}
		a.sidecar.Cutover, a.state.Cutover = a.index, a.index
	}
	a.touchSidecar()
	return nil
}
