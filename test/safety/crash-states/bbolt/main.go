// A store that keeps its state and its applied index in bbolt. With the argument "two-commits" it saves them in two
// transactions, which is wrong.
package main

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"

	"example.com/store/cutcheck"
	bolt "go.etcd.io/bbolt"
)

func main() {
	adapter := cutcheck.NodeAdapter{Name: "bbolt", ProposalsOutliveTerm: true, EncryptsState: true, Open: open}
	cutcheck.Main(adapter.With(cutcheck.Options{Syncs: true}))
}

// The first byte of an entry or a snapshot.
const plaintext, ciphertext = 1, 2

var bucket = []byte("store")

// state is the whole state in a snapshot, and a change of it in an entry.
type state struct {
	Encrypted bool
	Values    map[string]string
}

type store struct {
	raft *cutcheck.Raft
	aead cipher.AEAD
	db   *bolt.DB

	mutex   sync.Mutex // guards the rest, and is never held while Raft waits
	state   state
	applied uint64
}

func open(node cutcheck.NodeContext) (cutcheck.Node, error) {
	block, err := aes.NewCipher(node.MasterKey)
	if err != nil {
		return nil, err
	}
	s := &store{raft: node.Raft, state: state{Values: map[string]string{}}}
	if s.aead, err = cipher.NewGCM(block); err != nil {
		return nil, err
	}
	if s.db, err = bolt.Open(filepath.Join(node.Directory, "db"), 0o600, nil); err != nil {
		return nil, err
	}
	if err := s.db.View(s.load); err != nil {
		return nil, errors.Join(err, s.db.Close())
	}
	return s, nil
}

func (s *store) load(tx *bolt.Tx) (err error) {
	rows := tx.Bucket(bucket)
	if rows == nil {
		return nil
	}
	s.applied, err = strconv.ParseUint(string(rows.Get([]byte("applied"))), 10, 64)
	if data := rows.Get([]byte("state")); err == nil && data != nil {
		s.state, err = s.decode(data)
	}
	return err
}

func (s *store) commit(changes map[string][]byte) error {
	return s.db.Update(func(tx *bolt.Tx) error {
		rows, err := tx.CreateBucketIfNotExists(bucket)
		for key, value := range changes {
			if err == nil {
				err = rows.Put([]byte(key), value)
			}
		}
		return err
	})
}

func (s *store) save() error {
	changes := map[string][]byte{"applied": []byte(strconv.FormatUint(s.applied, 10))}
	if slices.Contains(os.Args, "two-commits") {
		if err := s.commit(changes); err != nil {
			return err
		}
	}
	changes["state"] = s.encode(s.state)
	return s.commit(changes)
}

func (s *store) encode(change state) []byte {
	text, _ := json.Marshal(change)
	if !change.Encrypted {
		return append([]byte{plaintext}, text...)
	}
	nonce := make([]byte, s.aead.NonceSize())
	rand.Read(nonce)
	return s.aead.Seal(append([]byte{ciphertext}, nonce...), nonce, text, nil)
}

func (s *store) decode(data []byte) (change state, err error) {
	switch body := 1 + s.aead.NonceSize(); {
	case len(data) > 0 && data[0] == plaintext:
		data = data[1:]
	case len(data) > body && data[0] == ciphertext:
		if data, err = s.aead.Open(nil, data[1:body], data[body:], nil); err != nil {
			return change, err
		}
	default:
		return change, errors.New("unknown format")
	}
	err = json.Unmarshal(data, &change)
	return change, err
}

func (s *store) Applied() uint64           { return s.applied }
func (s *store) Close() error              { return s.db.Close() }
func (s *store) OnLeadership(bool, uint64) {}

func (s *store) Write(ctx context.Context, key, value string) error {
	if err := s.raft.Barrier(ctx); err != nil {
		return err
	}
	s.mutex.Lock()
	change := state{s.state.Encrypted, map[string]string{key: value}}
	s.mutex.Unlock()
	return s.raft.Propose(ctx, s.encode(change))
}

func (s *store) EnableEncryption(ctx context.Context) error {
	return s.raft.Propose(ctx, s.encode(state{Encrypted: true}))
}

func (s *store) Apply(index uint64, data []byte) error {
	change, err := s.decode(data)
	if err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.applied, s.state.Encrypted = index, s.state.Encrypted || change.Encrypted
	maps.Copy(s.state.Values, change.Values)
	return s.save()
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
	return s.applied, s.encode(s.state), nil
}

func (s *store) Restore(snapshot cutcheck.Entry) error {
	restored, err := s.decode(snapshot.Data)
	if err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.state, s.applied = restored, snapshot.Index
	return s.save()
}
