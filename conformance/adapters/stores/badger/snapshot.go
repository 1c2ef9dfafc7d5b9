package main

import (
	"encoding/json"
	"maps"
	"slices"

	"example.com/badger/cutcheck"
)

// Snapshot reads the state and its applied index in one transaction.
func (s *store) Snapshot() (uint64, []byte, error) {
	txn := s.db.NewTransaction(false)
	defer txn.Discard()
	index, err := readApplied(txn)
	if err != nil {
		return 0, nil, err
	}
	state := values{}
	err = scan(txn, statePrefix, func(key string, value []byte) error {
		state[key] = string(value)
		return nil
	})
	if err != nil {
		return 0, nil, err
	}
	data, err := json.Marshal(state)
	return index, data, err
}

// Restore replaces the state, and discards the log.
func (s *store) Restore(snapshot cutcheck.Entry) error {
	var state values
	if err := json.Unmarshal(snapshot.Data, &state); err != nil {
		return err
	}
	if *streamWriter {
		return s.restoreByStream(snapshot.Index, state)
	}
	return s.db.Update(func(txn *transaction) error {
		for _, prefix := range []string{logPrefix, statePrefix} {
			if err := deleteFrom(txn, prefix, prefix); err != nil {
				return err
			}
		}
		return put(txn, snapshot.Index, state)
	})
}

// restoreByStream drops the whole database, and writes the state directly into tables. That is not atomic, so the
// applied index is written last. A node that crashes before that is behind its snapshot, and restores it again.
func (s *store) restoreByStream(index uint64, state values) error {
	var sorted []*keyValue
	for _, key := range slices.Sorted(maps.Keys(state)) {
		sorted = append(sorted, &keyValue{Key: []byte(key), Value: []byte(state[key]), Version: 1})
	}
	writer := s.db.NewStreamWriter()
	if err := writer.Prepare(); err != nil {
		return err
	}
	if err := writeStream(writer, sorted); err != nil {
		return err
	}
	if err := writer.Flush(); err != nil {
		return err
	}
	return s.db.Update(func(txn *transaction) error { return put(txn, index, nil) })
}
