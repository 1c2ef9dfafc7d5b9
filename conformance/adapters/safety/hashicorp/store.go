// Package store is a key-value store on hashicorp/raft. It encrypts its log and snapshots from a cutover on.
package store

import (
	"crypto/rand"
	"errors"
	"time"
	"unicode/utf8"

	"github.com/hashicorp/raft"
)

// timeout limits how long a call waits for the library to accept its proposal.
const timeout = 10 * time.Second

// Raft is the part of *raft.Raft that the store calls.
type Raft interface {
	Apply(command []byte, timeout time.Duration) raft.ApplyFuture
	Barrier(timeout time.Duration) raft.Future
}

// Store takes the calls of clients. They fail on a follower.
type Store struct {
	FSM  *FSM
	Raft Raft
}

// Put returns when this node has applied the write. Key and value are UTF-8 text.
func (s Store) Put(key, value string) error {
	if !utf8.ValidString(key) || !utf8.ValidString(value) {
		return errors.New("key and value: expected UTF-8, got other bytes")
	}
	// The read barrier: this node may not have applied a cutover yet, or may be deposed and not know of it. Barrier
	// commits a log entry, which follows every cutover that was acknowledged before, so the term needs no check.
	if !s.FSM.encrypts() {
		if err := s.Raft.Barrier(timeout).Error(); err != nil {
			return err
		}
	}
	s.FSM.mutex.RLock()
	entry, err := s.FSM.encode(map[string]string{key: value})
	s.FSM.mutex.RUnlock()
	if err != nil {
		return err
	}
	return s.Raft.Apply(entry, timeout).Error()
}

// EnableEncryption is the cutover. Two calls that race add two keys, which does no harm.
func (s Store) EnableEncryption() error {
	if s.FSM.encrypts() {
		return nil
	}
	return s.addKey()
}

// RotateKey makes later entries use a new data key.
func (s Store) RotateKey() error {
	if !s.FSM.encrypts() {
		return errors.New("there is no key to rotate; enable encryption first")
	}
	return s.addKey()
}

func (s Store) addKey() error {
	key := make([]byte, 32)
	if _, err := rand.Read(key); err != nil {
		return err
	}
	entry, err := seal(s.FSM.master, []byte{kindKey}, key)
	if err != nil {
		return err
	}
	return s.Raft.Apply(entry, timeout).Error()
}
