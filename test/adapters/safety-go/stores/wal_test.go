package main

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/json"
	"errors"
	"os"
	"slices"

	"example.com/store/cutcheck"
	"github.com/tidwall/wal"
)

// A store that encrypts below Raft. Entries and snapshots are plaintext in memory, and encrypted in the records of a
// write-ahead log. $BUG plants a bug.

func init() {
	on := cutcheck.NodeAdapter{Name: "wal", ProposalsOutliveTerm: true, EncryptsState: true, Open: openWAL(true)}
	stores["wal-always"] = on.With(cutcheck.Options{Encryption: cutcheck.Always, EncryptsBelowRaft: true})
	stores["wal-by-configuration"] = on.With(cutcheck.Options{
		Encryption:         cutcheck.ByConfiguration,
		EncryptsBelowRaft:  true,
		EarlierGenerations: []cutcheck.Generation{{Name: "off", Open: openWAL(false)}},
	})
}

var bug = os.Getenv("BUG")

// A record replaces the log from its first entry on. One with a snapshot replaces all earlier records.
type record struct {
	Snapshot *cutcheck.Entry
	Entries  []cutcheck.Entry
}

type walStore struct {
	cutcheck.NoCutover
	raft     *cutcheck.Raft
	wal      *wal.Log
	aead     cipher.AEAD
	encrypts bool

	entries []cutcheck.Entry // those after the snapshot
	values  map[string]string
	applied cutcheck.Entry
}

func openWAL(encrypts bool) func(cutcheck.NodeContext) (cutcheck.Node, error) {
	return func(start cutcheck.NodeContext) (cutcheck.Node, error) {
		s := &walStore{raft: start.Raft, encrypts: encrypts, values: map[string]string{}}
		block, err := aes.NewCipher(start.MasterKey)
		if err != nil {
			return nil, err
		}
		if s.aead, err = cipher.NewGCM(block); err != nil {
			return nil, err
		}
		if s.wal, err = wal.Open(start.Directory, &wal.Options{NoSync: true}); err != nil {
			return nil, err
		}
		if err := s.replay(); err != nil {
			return nil, errors.Join(err, s.Close())
		}
		return s, nil
	}
}

func (s *walStore) replay() error {
	first, _ := s.wal.FirstIndex()
	last, err := s.wal.LastIndex()
	for at := max(first, 1); err == nil && at <= last; at++ {
		var r record
		if r, err = s.readRecord(at); err == nil {
			err = s.load(r)
		}
	}
	return err
}

func (s *walStore) readRecord(at uint64) (r record, err error) {
	data, err := s.wal.Read(at)
	if err != nil {
		return r, err
	}
	text := data[1:]
	if data[0] == sealed {
		size := s.aead.NonceSize()
		if text, err = s.aead.Open(nil, text[:size], text[size:], nil); err != nil {
			return r, err
		}
	} else if s.encrypts && bug == "refuses-old-records" {
		return r, errors.New("expected an encrypted record")
	}
	return r, json.Unmarshal(text, &r)
}

func (s *walStore) load(r record) error {
	if r.Snapshot != nil {
		s.entries, s.applied, s.values = r.Entries, *r.Snapshot, map[string]string{}
		return json.Unmarshal(r.Snapshot.Data, &s.values)
	}
	s.entries = slices.DeleteFunc(s.entries, func(e cutcheck.Entry) bool { return e.Index >= r.Entries[0].Index })
	s.entries = append(s.entries, r.Entries...)
	return nil
}

func (s *walStore) save(r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	data := append([]byte{plain}, text...)
	if s.encrypts && (r.Snapshot == nil || bug != "plaintext-snapshot") {
		nonce := make([]byte, s.aead.NonceSize())
		if _, err := rand.Read(nonce); err != nil {
			return err
		}
		data = s.aead.Seal(append([]byte{sealed}, nonce...), nonce, text, nil)
	}
	last, _ := s.wal.LastIndex()
	if err := s.wal.Write(last+1, data); err != nil {
		return err
	}
	if r.Snapshot != nil {
		if err := s.wal.TruncateFront(last + 1); err != nil {
			return err
		}
	}
	return s.load(r)
}

func (s *walStore) OnAppend(entries []cutcheck.Entry) error { return s.save(record{Entries: entries}) }
func (s *walStore) ReadLog() ([]cutcheck.Entry, error)      { return s.entries, nil }
func (s *walStore) Restore(snapshot cutcheck.Entry) error   { return s.save(record{Snapshot: &snapshot}) }
func (s *walStore) Applied() uint64                         { return s.applied.Index }
func (s *walStore) OnLeadership(bool, uint64)               {}
func (s *walStore) Close() error                            { return s.wal.Close() }

// Apply takes the entry from the store's own log, so that a restart tests the files.
func (s *walStore) Apply(index uint64, _ []byte) error {
	at := slices.IndexFunc(s.entries, func(e cutcheck.Entry) bool { return e.Index == index })
	if at < 0 {
		return errors.New("the log lacks the entry")
	}
	s.applied = s.entries[at]
	if len(s.applied.Data) == 0 {
		return nil
	}
	return json.Unmarshal(s.applied.Data, &s.values)
}

func (s *walStore) Snapshot() (uint64, []byte, error) {
	data, err := json.Marshal(s.values)
	if err != nil {
		return 0, nil, err
	}
	snapshot := cutcheck.Entry{Index: s.applied.Index, Term: s.applied.Term, Data: data}
	tail := slices.DeleteFunc(s.entries, func(e cutcheck.Entry) bool { return e.Index <= snapshot.Index })
	return snapshot.Index, data, s.save(record{&snapshot, tail})
}

func (s *walStore) Write(ctx context.Context, key, value string) error {
	data, err := json.Marshal(map[string]string{key: value})
	if err != nil {
		return err
	}
	return s.raft.Propose(ctx, data)
}

func (s *walStore) Read(key string) (string, bool, error) {
	value, found := s.values[key]
	return value, found, nil
}
