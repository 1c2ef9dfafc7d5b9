package main

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"
	"errors"
	"sync"

	"example.com/store/cutcheck"
)

// The first byte of an entry or a snapshot. No single bit flip turns one into the other.
const plain, sealed = 1, 2

// state is the whole state in a snapshot, and a change of it in an entry.
type state struct {
	Encrypted bool
	Values    map[string]string
}

type store struct {
	raft *cutcheck.Raft
	aead cipher.AEAD

	mutex   sync.Mutex // guards the rest, and is never held while Raft waits
	state   state
	applied uint64
	term    uint64
}

func open(node cutcheck.NodeContext) (cutcheck.Node, error) {
	block, err := aes.NewCipher(node.MasterKey)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCM(block)
	return &store{raft: node.Raft, aead: aead, state: state{Values: map[string]string{}}}, err
}

func (s *store) encode(change state) ([]byte, error) {
	text, err := json.Marshal(change)
	if err != nil || !change.Encrypted {
		return append([]byte{plain}, text...), err
	}
	nonce := make([]byte, s.aead.NonceSize())
	if _, err := rand.Read(nonce); err != nil {
		return nil, err
	}
	return s.aead.Seal(append([]byte{sealed}, nonce...), nonce, text, nil), nil
}

func (s *store) decode(data []byte) (change state, err error) {
	switch body := 1 + s.aead.NonceSize(); {
	case len(data) > 0 && data[0] == plain:
		data = data[1:]
	case len(data) > body && data[0] == sealed:
		if data, err = s.aead.Open(nil, data[1:body], data[body:], nil); err != nil {
			return change, err
		}
	default:
		return change, errors.New("unknown format")
	}
	err = json.Unmarshal(data, &change)
	return change, err
}

func (s *store) Write(ctx context.Context, key, value string) error {
	s.mutex.Lock()
	termAtStart := s.term
	s.mutex.Unlock()
	// The read barrier: a new leader may have a cutover in its log that it has not applied yet.
	// Remove this statement to see a failure.
	if err := s.raft.Barrier(ctx); err != nil {
		return err
	}
	// This function runs atomically with the append. The read barrier holds for one term only: if the node has
	// been deposed and elected again since, another leader may have committed the cutover.
	entry, err := s.raft.Append(ctx, func(uint64) ([]byte, error) {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		if s.term != termAtStart {
			return nil, errors.New("the term has changed")
		}
		return s.encode(state{s.state.Encrypted, map[string]string{key: value}})
	})
	if err != nil {
		return err
	}
	return s.raft.Applied(ctx, entry)
}

func (s *store) EnableEncryption(ctx context.Context) error {
	data, err := s.encode(state{Encrypted: true})
	if err != nil {
		return err
	}
	return s.raft.Propose(ctx, data)
}

func (s *store) OnLeadership(_ bool, term uint64) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.term = term
}

func (s *store) Apply(index uint64, data []byte) error {
	change, err := s.decode(data)
	if err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.applied, s.state.Encrypted = index, s.state.Encrypted || change.Encrypted
	for key, value := range change.Values {
		s.state.Values[key] = value
	}
	return nil
}

func (s *store) Read(key string) (string, bool, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	value, found := s.state.Values[key]
	return value, found, nil
}

func (s *store) Snapshot() (uint64, []byte, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	data, err := s.encode(s.state)
	return s.applied, data, err
}

func (s *store) Restore(snapshot cutcheck.Entry) error {
	restored, err := s.decode(snapshot.Data)
	if err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.state, s.applied = restored, snapshot.Index
	return nil
}
