package main

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"

	cutcheck "cutcheck/adapters/go-kit"
)

// nodeID returns the full node id of a raft id. Nonces and registry keys have only its low 16 bits.
func nodeID(raftID string) uint64 {
	if raftID == "" {
		return 0
	}
	hash := fnv.New64a()
	hash.Write([]byte(raftID))
	return max(hash.Sum64(), 1)
}

// row says in which epochs a node may have encrypted with a key.
type row struct {
	Key                 uint32
	Node                uint64
	FirstSeen, LastSeen uint16
}

func (r row) slot() uint64 { return uint64(r.Key)<<16 | uint64(uint16(r.Node)) }

// registry is the writer registry, sorted by slot.
type registry []row

func (r registry) search(key uint32, node uint64) (int, bool) {
	bySlot := func(a, b row) int { return cmp.Compare(a.slot(), b.slot()) }
	return slices.BinarySearchFunc(r, row{Key: key, Node: node}, bySlot)
}

// get returns the row in a node's slot, which may belong to another node.
func (r registry) get(key uint32, node uint64) (row, bool) {
	if at, ok := r.search(key, node); ok {
		return r[at], true
	}
	return row{}, false
}

// with returns the registry after a registration (base/registration-cases).
func (r registry) with(w cutcheck.Writer) (registry, error) {
	r = slices.Clone(r)
	switch at, ok := r.search(w.Key, w.Node); {
	case !ok:
		return slices.Insert(r, at, row{w.Key, w.Node, w.Epoch, w.Epoch}), nil
	case r[at].Node != w.Node:
		return r, fmt.Errorf("%w: the row belongs to another node", errConflict)
	case w.Epoch < r[at].LastSeen:
		return r, fmt.Errorf("%w: the row has a later epoch", errConflict)
	default:
		r[at].LastSeen = w.Epoch
		return r, nil
	}
}
