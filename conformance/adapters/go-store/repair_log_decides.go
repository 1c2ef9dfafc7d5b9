package main

import (
	"fmt"
	"slices"
)

// The log decides, and a node whose own files contradict it stops alone. The numbers are those of repair/log-decides.

// checkSidecarAgainstLog refuses a start at the contradictions 1 to 3.
func (n *node) checkSidecarAgainstLog() error {
	if !n.cutoverConfirmed() {
		return staleSidecar(fmt.Errorf("%w: the log has no cutover at %d", errCutoverDivergence, n.sidecar.Cutover))
	}
	return n.sidecar.checkAgainst(n.state)
}

func (n *node) cutoverConfirmed() bool {
	index := n.sidecar.Cutover
	if index == 0 || index == n.state.Cutover || index == n.state.Snapshot.Cutover {
		return true
	}
	// A store that has applied this index without recording it has found the entry stale.
	return n.state.Applied < index && index <= n.sidecar.Index && isCutoverEntry(n.payloadAt(index))
}

// payloadAt returns nil if the log has no readable proposal at this index.
func (n *node) payloadAt(index uint64) []byte {
	if index < n.log.firstIndex() || index > n.log.lastIndex() {
		return nil
	}
	payload, _, _ := n.plaintext(n.log.at(index))
	return payload
}

// checkAgainst finds the contradictions 2 and 3. It also runs for each entry and each snapshot (5).
func (s sidecar) checkAgainst(replicated state) error {
	ahead := s.Index > replicated.Applied
	for _, p := range purposes {
		expected, got := replicated.Active.of(p), s.Active.of(p)
		if expected != 0 && got != expected && (got == 0 || !ahead) {
			return staleSidecar(fmt.Errorf("%w: %s key: expected %d, got %d", errCutoverDivergence, p, expected, got))
		}
	}
	if replicated.StorageCutover != 0 && !s.StorageActive {
		return staleSidecar(fmt.Errorf("%w: the log has turned the storage envelope on", errCutoverDivergence))
	}
	return nil
}

// missesEffect reports whether the sidecar claims to have seen this entry, and lacks its effect (4).
func (a *applier) missesEffect() bool {
	before := a.node.sidecar
	lacksKey := slices.ContainsFunc(purposes, func(p purpose) bool {
		_, ok := before.Keys[a.state.Active.of(p)]
		return a.state.Active.of(p) != 0 && !ok
	})
	return a.replayed() && (lacksKey || a.state.StorageCutover != 0 && !before.StorageActive)
}

// names reports whether the log has named a key. Any other is foreign (repair/foreign-keys).
func (s state) names(key uint32) bool {
	hasRow := slices.ContainsFunc(s.Registry, func(r row) bool { return r.Key == key })
	return hasRow || key == s.Active.Storage || key == s.Active.Raft
}

func looksLikeEnvelope(data []byte) bool {
	return len(data) >= envelopeOverhead && data[0] == envelopeVersion && data[1] == 0
}

// checkUndamaged is repair/damaged-header-halts and repair/stray-envelope-halts.
func (n *node) checkUndamaged(e entry) error {
	if !n.repaired || e.Type != "normal" || len(e.Data) < proposalHeaderSize {
		return nil
	}
	_, _, isProposal := decodeProposal(e)
	unwraps := n.aboveCutover(uint64(e.Index))
	switch {
	case !looksLikeEnvelope(e.Data[proposalHeaderSize:]):
	case unwraps && !isProposal:
		return fmt.Errorf("%w: entry %d has a damaged header: replace this member", errUnwrapFailed, e.Index)
	case !unwraps && isProposal:
		return fmt.Errorf("%w: entry %d is wrapped before a cutover: replace this member", errCutoverDivergence, e.Index)
	}
	return nil
}
