package main

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"sync"

	"example.com/badger/cutcheck"
)

// One database holds the log, the state machine and the applied index.
const (
	logPrefix   = "log/"
	statePrefix = "state/"
	appliedKey  = "applied"
)

// values maps keys of the database to values. Its JSON is the data of an entry or a snapshot.
type values map[string]string

// store is one node. It handles only plaintext: Badger encrypts what it writes to files.
type store struct {
	cutcheck.NoCutover
	raft      *cutcheck.Raft
	db        *database
	recovered uint64     // the applied index at the start
	rotation  sync.Mutex // held while RotateKey runs
}

func newStore(raft *cutcheck.Raft, db *database) (cutcheck.Node, error) {
	s := &store{raft: raft, db: db}
	err := db.View(func(txn *transaction) (err error) {
		s.recovered, err = readApplied(txn)
		return err
	})
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return s, nil
}

func readApplied(txn *transaction) (uint64, error) {
	text, found, err := get(txn, appliedKey)
	if err != nil || !found {
		return 0, err
	}
	return strconv.ParseUint(string(text), 10, 64)
}

// put writes the values together with the applied index, so that a crash keeps both or neither.
func put(txn *transaction, index uint64, changes values) error {
	for key, value := range changes {
		if err := txn.Set([]byte(key), []byte(value)); err != nil {
			return err
		}
	}
	return txn.Set([]byte(appliedKey), strconv.AppendUint(nil, index, 10))
}

func (s *store) Applied() uint64 { return s.recovered }

func (s *store) OnLeadership(bool, uint64) {}

func (s *store) Write(ctx context.Context, key, value string) error {
	data, err := json.Marshal(values{statePrefix + key: value})
	if err != nil {
		return err
	}
	return s.raft.Propose(ctx, data)
}

// Apply also gets no-ops, which have no data.
func (s *store) Apply(index uint64, data []byte) error {
	var changes values
	if len(data) > 0 {
		if err := json.Unmarshal(data, &changes); err != nil {
			return err
		}
	}
	return s.db.Update(func(txn *transaction) error { return put(txn, index, changes) })
}

func (s *store) Read(key string) (string, bool, error) {
	txn := s.db.NewTransaction(false)
	defer txn.Discard()
	value, found, err := get(txn, statePrefix+key)
	return string(value), found, err
}

// RotateKey makes Badger write new tables, each under a new data key. The open value log keeps its key.
// Badger has no call for a rotation, but it flushes and compacts when it drops a prefix that exists.
func (s *store) RotateKey(context.Context) error {
	s.rotation.Lock()
	defer s.rotation.Unlock()
	marker := []byte("rotation")
	if err := s.db.Update(func(txn *transaction) error { return txn.Set(marker, nil) }); err != nil {
		return err
	}
	return s.db.DropPrefix(marker)
}

// Idle waits for a rotation. Badger rejects writes during DropPrefix, and may sleep in it, which looks idle to the kit.
func (s *store) Idle() {
	s.rotation.Lock()
	defer s.rotation.Unlock()
}

// Close stands for a crash, but it flushes: Badger has no other way to stop. Real crashes come from --crash all.
func (s *store) Close() error { return s.db.Close() }
