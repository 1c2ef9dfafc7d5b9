package main

import (
	"fmt"

	cutcheck "cutcheck/adapters/go-kit"
)

// attests is step 1 of repair/bound-evidence.
func (n *node) attests(r report) bool {
	return canTakeKeys(r) &&
		cutcheck.OrZero(r.RaftDekLoaded) &&
		uint64(cutcheck.OrZero(r.AppliedIndex)) >= n.state.KeyIndex
}

func canTakeKeys(r report) bool {
	return cutcheck.OrZero(r.ProtocolVersion) >= protocolVersion &&
		cutcheck.OrZero(r.KekOpened) &&
		cutcheck.OrZero(r.GroupCount) == 1
}

// checkSameConfiguration is its step 4. A proposal for which nobody was asked passes.
func (n *node) checkSameConfiguration(asked *configuration) error {
	if asked != nil && (asked.Index != n.configuration.Index || n.configuration.Pending) {
		return errConfigurationChanged
	}
	return nil
}

// checkAllCanRegister is step 2 of repair/derived-identity.
func (n *node) checkAllCanRegister(c configuration) error {
	owners := map[uint16]uint64{}
	for _, member := range c.Members {
		id := nodeID(member.Node)
		row, registered := n.state.Registry.get(n.sidecar.Active.Raft, id)
		owner, taken := owners[uint16(id)]
		if registered && row.Node != id || taken && owner != id {
			return fmt.Errorf("member %s: %w", member.Node, errNodeID16Taken)
		}
		owners[uint16(id)] = id
	}
	return nil
}
