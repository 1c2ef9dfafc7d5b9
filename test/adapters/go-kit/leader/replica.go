package main

import (
	"encoding/binary"
	"hash/fnv"
	"sort"
	"sync"

	"cutcheck/test/cutcheck"
)

// store is one node.
type store struct {
	mu     sync.Mutex
	disk   *disk
	kek    []byte
	id     uint64
	keys   map[uint32][]byte // loaded
	epochs [3]uint16         // of this run, by purpose
	lease  uint64
	// applied is below the applied index on disk while a store in memory replays its log.
	applied uint64
	sent    func(index uint64) []byte
	leading
}

func open(start cutcheck.Start) (cutcheck.Store, error) {
	d, err := openDisk(start)
	if err != nil {
		return nil, err
	}
	hash := fnv.New64a()
	hash.Write([]byte(start.Node))
	s := &store{disk: d, kek: start.KEK, id: hash.Sum64(), keys: map[uint32][]byte{}, leading: newLeading(start.Raft)}
	s.sent = start.Sent
	if !inMemory {
		s.applied = d.state.Applied
	}
	next := d.state.copy()
	for id, key := range next.Keys {
		if s.keys[id], err = cutcheck.UnwrapKey(s.kek, key.Wrapped); err != nil {
			return nil, cutcheck.Refuse("kek-mismatch")
		}
	}
	// Each start takes an epoch of its own, above every one that it has registered.
	for purpose, id := range next.Active {
		if id == 0 {
			continue
		}
		active, registered := next.Keys[id], next.Rows[id][uint16(s.id)]
		encrypts := purpose == cutcheck.PurposeStorage || next.Cutover != 0
		if registered.Node != s.id && registered.Node != 0 && encrypts {
			return nil, cutcheck.Refuse("local-epoch-rollback") // the row of another node with the same 16 bits
		}
		if registered.Node == s.id && registered.Last > active.Epoch {
			active.Epoch = registered.Last
		}
		if active.Epoch == 1<<16-1 {
			return nil, cutcheck.Refuse("local-epoch-exhausted")
		}
		active.Epoch++
		next.Keys[id], s.epochs[purpose] = active, active.Epoch
	}
	if len(next.Keys) == 0 {
		return s, nil
	}
	return s, d.save(next)
}

func (s *store) Close() error { return nil }

func (s *store) Append(entries []cutcheck.LogEntry) error {
	s.mu.Lock()
	defer s.changed()
	return s.disk.append(entries)
}

func (s *store) Apply(index uint64, give cutcheck.Give) error {
	s.mu.Lock()
	defer s.changed()
	if index <= s.disk.state.Applied {
		return s.reapply(index, give)
	}
	defer func() { s.applied = s.disk.state.Applied }()
	entry, next := s.disk.log[index-1], s.disk.state.copy()
	next.Applied = index
	_, payload, proposed := splitProposal(entry.Data)
	if entry.Type != "normal" || !proposed {
		// At a no-op, resolve may raise the epoch. A later save of next would undo that.
		if err := s.disk.save(next); err != nil {
			return err
		}
		s.resolve(entry, nil)
		return nil
	}
	if next.Cutover != 0 && index > next.Cutover {
		var err error
		if payload, err = unseal(s.keys, payload); err != nil {
			return err
		}
	}
	change, err := cutcheck.ReadChange(payload)
	if err != nil {
		return err
	}
	if change != nil && isMalformed(*change) || len(payload) > 0 && (payload[0] == 6 || payload[0] == 7) {
		return cutcheck.Refuse("apply-refused")
	}
	give(payload)
	refused := s.run(&next, index, payload, change)
	if refused != nil {
		next = s.disk.state.copy()
		next.Applied = index
		next.Rejected = append(next.Rejected, rejection{index, refused.(*cutcheck.Refusal)})
	}
	if err := s.disk.save(next); err != nil {
		return err
	}
	s.load()
	s.resolve(entry, refused)
	if refused != nil {
		return cutcheck.Ordinary(refused)
	}
	return nil
}

// run does what a payload says. An error is an ordinary refusal: the same on every replica.
func (s *store) run(next *state, index uint64, payload []byte, change *cutcheck.Change) error {
	switch {
	case change != nil:
		if change.Does != cutcheck.Registration {
			next.KeyIndex = index
		}
		return s.change(next, index, *change)
	case len(payload) == 0, len(payload) == 1 && payload[0] < 2:
		return cutcheck.Refuse("request-invalid")
	case payload[0] == 2 && len(payload) != 9:
		return cutcheck.Refuse("lease-length")
	case payload[0] == 2:
		if until := int64(binary.BigEndian.Uint64(payload[1:])); until > int64(s.lease) {
			s.lease = uint64(until)
		}
	}
	return nil
}

// Again gives leases, which are only in memory, to a node that has started.
func (s *store) Again(index uint64, give cutcheck.Give) error {
	entry := s.disk.log[index-1]
	_, payload, proposed := splitProposal(entry.Data)
	if entry.Type != "normal" || !proposed {
		return nil
	}
	if cutover := s.disk.state.Cutover; cutover != 0 && index > cutover {
		var err error
		if payload, err = unseal(s.keys, payload); err != nil {
			return err
		}
	}
	if len(payload) > 0 && payload[0] == 2 {
		give(payload)
		if refused := s.run(nil, index, payload, nil); refused != nil {
			return cutcheck.Ordinary(refused)
		}
	}
	return nil
}

func (s *store) State() cutcheck.StateReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	now, last, first := s.disk.state, uint64(len(s.disk.log)), uint64(1)
	if last == 0 {
		first = 0
	}
	told := cutcheck.StateAt(s.applied, first, last)
	told.Cutover, told.Wrap, told.LeaseMs = cutcheck.Some(cutcheck.U64(now.Cutover)), cutcheck.Some(now.Cutover != 0), cutcheck.Some(cutcheck.U64(s.lease))
	told.Epochs = &cutcheck.StateEpochs{Storage: s.epochs[cutcheck.PurposeStorage], Raft: s.epochs[cutcheck.PurposeRaft]}
	told.Sidecar = cutcheck.Null[cutcheck.StateSidecar]()
	if len(now.Keys) > 0 {
		told.Sidecar = cutcheck.NotNull(cutcheck.StateSidecar{
			Index: cutcheck.U64(now.KeyIndex), Cutover: cutcheck.U64(now.Cutover), Storage: now.Storage, StorageCutover: cutcheck.U64(now.StorageCutover),
		})
	}
	told.Keys, told.Registry = []cutcheck.StateKey{}, []cutcheck.StateRegistry{}
	for id, key := range now.Keys {
		purpose := map[uint8]string{cutcheck.PurposeStorage: "storage", cutcheck.PurposeRaft: "raft"}[key.Purpose]
		told.Keys = append(told.Keys, cutcheck.StateKey{ID: id, Purpose: purpose, Epoch: key.Epoch, Loaded: s.keys[id] != nil, Active: now.Active[key.Purpose] == id})
	}
	sort.Slice(told.Keys, func(a, b int) bool { return told.Keys[a].ID < told.Keys[b].ID })
	for id, rows := range now.Rows {
		for _, row := range rows {
			told.Registry = append(told.Registry, cutcheck.StateRegistry{DekID: id, FullNodeID: cutcheck.U64(row.Node), FirstSeen: row.First, LastSeen: row.Last})
		}
	}
	sort.Slice(told.Registry, func(a, b int) bool {
		one, other := told.Registry[a], told.Registry[b]
		return one.DekID < other.DekID || one.DekID == other.DekID && uint16(one.FullNodeID) < uint16(other.FullNodeID)
	})
	s.tell(&told)
	return told
}
