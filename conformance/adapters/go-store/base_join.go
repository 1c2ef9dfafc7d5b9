package main

import (
	"context"
	"slices"

	cutcheck "cutcheck/adapters/go-kit"
)

// PrepareJoin says whether the Raft core may add a node, or promote it if it is a member already.
func (n *node) PrepareJoin(ctx context.Context, joining cutcheck.AddMemberArgs) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.halted:
		return errHalted
	case n.leader == nil:
		return errNotLeader
	}
	ctx, stop := n.leader.during(ctx)
	defer stop()
	id := nodeID(joining.Node)
	isMember := id == n.id || slices.Contains(n.memberIDs(), id)
	if n.repaired {
		if err := n.checkMayJoin(ctx, joining.Node, isMember); err != nil {
			return err
		}
	}
	if isMember || n.sidecar.Active.Storage == 0 {
		return nil
	}
	return n.preRegister(ctx, id)
}

// preRegister is base/pre-registration. It starts over after each entry, since a rotation may have been applied too.
func (n *node) preRegister(ctx context.Context, id uint64) error {
	if err := n.awaitEarlierEntries(ctx); err != nil {
		return err
	}
	for _, p := range purposes {
		key := n.sidecar.Active.of(p)
		if n.hasTakenRow(id, key) {
			return errNodeID16Taken
		}
		if _, hasRow := n.state.Registry.get(key, id); hasRow || key == 0 {
			continue
		}
		if _, err := n.proposeChange(ctx, registrationOf(cutcheck.Writer{Key: key, Node: id}), nil); err != nil {
			return err
		}
		return n.preRegister(ctx, id)
	}
	return nil
}

// hasTakenRow reports whether another node has this node's registry row under one of the keys.
func (n *node) hasTakenRow(id uint64, keys ...uint32) bool {
	return slices.ContainsFunc(keys, func(key uint32) bool {
		r, ok := n.state.Registry.get(key, id)
		return ok && r.Node != id
	})
}

func (n *node) memberIDs() (ids []uint64) {
	for _, member := range n.configuration.Members {
		ids = append(ids, nodeID(member.Node))
	}
	return ids
}
