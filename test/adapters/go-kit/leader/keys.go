package main

import (
	"bytes"

	"cutcheck/test/cutcheck"
)

var refused = cutcheck.Refuse("apply-refused")

// isMalformed says whether no leader makes such an entry. A replica halts on it.
func isMalformed(change cutcheck.Change) bool {
	purpose := map[string]uint8{cutcheck.StorageCutover: cutcheck.PurposeStorage, cutcheck.Cutover: cutcheck.PurposeRaft}[change.Does]
	return change.Does != cutcheck.Bootstrap && change.Writers[0].Key != change.Key || purpose != 0 && (change.Purpose != purpose || len(change.Keys) > 0)
}

// change applies an entry that changes keys or writers to a copy of the state.
func (s *store) change(next *state, index uint64, change cutcheck.Change) error {
	if isMalformed(change) {
		return refused
	}
	switch change.Does {
	case cutcheck.Bootstrap:
		return s.bootstrap(next, change)
	case cutcheck.Rotation:
		if len(next.Keys) == 0 || len(change.Keys) != 1 || next.Active[3-change.Purpose] == change.Key {
			return refused
		}
		if err := s.bring(next, change.Keys[0], s.epochs[change.Purpose]); err != nil {
			return err
		}
	case cutcheck.StorageCutover:
		if len(next.Keys) == 0 {
			return refused
		}
		if next.Storage || change.Key != next.Active[cutcheck.PurposeStorage] {
			return nil
		}
		next.Storage, next.StorageCutover = true, index
	case cutcheck.Cutover:
		if len(next.Keys) == 0 {
			return refused
		}
		// The first one counts, and only if nobody has changed the key meanwhile.
		if next.Cutover != 0 || change.Key != next.Active[cutcheck.PurposeRaft] {
			return nil
		}
		next.Cutover = index
	}
	return register(next, change.Writers)
}

func (s *store) bootstrap(next *state, change cutcheck.Change) error {
	storage, raft := change.Keys[0], change.Keys[1]
	if storage.ID == raft.ID {
		return refused
	}
	for _, writer := range change.Writers {
		if writer.Key != storage.ID && writer.Key != raft.ID {
			return refused
		}
	}
	if next.Active != [3]uint32{} {
		// The same one again changes nothing.
		if next.Active != [3]uint32{0, storage.ID, raft.ID} || !bytes.Equal(next.Keys[storage.ID].Wrapped, storage.Wrapped) || !bytes.Equal(next.Keys[raft.ID].Wrapped, raft.Wrapped) {
			return refused
		}
	}
	for _, key := range change.Keys {
		if err := s.bring(next, key, next.Keys[key.ID].Epoch); err != nil {
			return err
		}
	}
	return register(next, change.Writers)
}

// bring makes a key the active one of its purpose.
func (s *store) bring(next *state, brought cutcheck.WrappedKey, epoch uint16) error {
	plain, err := cutcheck.UnwrapKey(s.kek, brought.Wrapped)
	if err != nil {
		return refused
	}
	if brought.ID == 0 {
		return cutcheck.Refuse("key-id-reserved", "apply-refused")
	}
	if before := s.keys[brought.ID]; before != nil && !bytes.Equal(before, plain) {
		return cutcheck.Refuse("key-id-rebound", "apply-refused")
	}
	next.Keys[brought.ID], next.Active[brought.Purpose] = key{brought.Purpose, brought.Wrapped, epoch}, brought.ID
	return nil
}

// load unwraps the keys that the state has and the memory has not.
func (s *store) load() {
	for id, key := range s.disk.state.Keys {
		if s.keys[id] == nil {
			s.keys[id], _ = cutcheck.UnwrapKey(s.kek, key.Wrapped) // it was unwrapped before it was taken
		}
	}
}

func register(next *state, writers []cutcheck.Writer) error {
	for _, writer := range writers {
		rows := next.Rows[writer.Key]
		if rows == nil {
			rows = map[uint16]row{}
			next.Rows[writer.Key] = rows
		}
		before, known := rows[uint16(writer.Node)]
		switch {
		case !known:
			rows[uint16(writer.Node)] = row{writer.Node, writer.Epoch, writer.Epoch}
		case before.Node != writer.Node || writer.Epoch < before.Last:
			return refused
		default:
			before.Last = writer.Epoch
			rows[uint16(writer.Node)] = before
		}
	}
	return nil
}
