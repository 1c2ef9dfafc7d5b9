package main

import (
	"bytes"
	"context"
	"encoding/gob"
	"maps"
	"slices"

	"k8s.io/apiserver/pkg/storage/value"

	"example.com/kubernetes/cutcheck"
)

// A record is a key and its transformed value. An entry has one record, and a snapshot has all.
type record struct {
	Key    string
	Stored []byte
}

// store is an API server and its etcd member in one. Write and Read are the API server, and transform values.
// The other methods are etcd, which replicates the transformed bytes and never looks into them.
//
// It needs no lock: Write is the only method with its own goroutine, and does not touch the state.
type store struct {
	cutcheck.NoCutover
	raft        *cutcheck.Raft
	transformer value.Transformer
	state       map[string][]byte
	applied     uint64
}

func newStore(raft *cutcheck.Raft, transformer value.Transformer) *store {
	return &store{raft: raft, transformer: transformer, state: map[string][]byte{}}
}

// Write encrypts the raw value, with its key as authenticated data. A real API server encrypts a serialized object,
// whose decoder would notice some damage, and so make the results of aescbc depend on chance.
func (s *store) Write(ctx context.Context, key, plaintext string) error {
	stored, err := s.transformer.TransformToStorage(ctx, []byte(plaintext), value.DefaultContext(key))
	if err != nil {
		return err
	}
	data, err := encode([]record{{key, stored}})
	if err != nil {
		return err
	}
	return s.raft.Propose(ctx, data)
}

func (s *store) Read(key string) (string, bool, error) {
	stored, found := s.state[key]
	if !found {
		return "", false, nil
	}
	// A transformer may decrypt in place, so it gets a copy, as it would from etcd.
	plaintext, _, err := s.transformer.TransformFromStorage(
		context.Background(), bytes.Clone(stored), value.DefaultContext(key))
	return string(plaintext), true, err
}

func (s *store) OnLeadership(bool, uint64) {}

func (s *store) Apply(index uint64, data []byte) error {
	var records []record
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(&records); err != nil {
		return err
	}
	for _, r := range records {
		s.state[r.Key] = r.Stored
	}
	s.applied = index
	return nil
}

func (s *store) Snapshot() (uint64, []byte, error) {
	var records []record
	for _, key := range slices.Sorted(maps.Keys(s.state)) {
		records = append(records, record{key, s.state[key]})
	}
	data, err := encode(records)
	return s.applied, data, err
}

func (s *store) Restore(snapshot cutcheck.Entry) error {
	clear(s.state)
	return s.Apply(snapshot.Index, snapshot.Data)
}

// encode keeps the stored bytes as they are, so that a bit that the suite flips reaches the transformer.
func encode(records []record) ([]byte, error) {
	var data bytes.Buffer
	err := gob.NewEncoder(&data).Encode(records)
	return data.Bytes(), err
}
