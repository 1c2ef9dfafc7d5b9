package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"example.com/adapter/cutcheck"
)

// store is your store, as cutcheck sees it: open, close, append, apply, state.
//
// For now it is an example that keeps its log in one file. It passes the first checks, and decrypts nothing.
type store struct {
	file    string
	Applied uint64
	Log     []cutcheck.LogEntry
}

// NEXT: start your store in this directory, and keep it in the struct. A start applies nothing. Then replace the other functions.
func open(start cutcheck.Start) (cutcheck.Store, error) {
	s := &store{file: filepath.Join(start.Directory, "example.json")}
	text, err := os.ReadFile(s.file)
	if errors.Is(err, os.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}
	return s, json.Unmarshal(text, s)
}

// Append truncates your log from the index of the first entry, and appends the entries durably.
func (s *store) Append(entries []cutcheck.LogEntry) error {
	s.Log = append(s.Log[:entries[0].Index-1], entries...)
	return s.save()
}

// Apply applies the entry at this index of your log. It calls give with the payload just before your state machine gets it, and not at all
// for an entry without one. If the replica has to halt, it returns an error.
func (s *store) Apply(index uint64, give cutcheck.Give) error {
	entry := s.Log[index-1]
	// The payload follows a version byte and an 8-byte proposal id. After the cutover it is encrypted.
	if entry.Type == "normal" && bytes.HasPrefix(entry.Data, []byte{1}) && len(entry.Data) >= 9 {
		give(entry.Data[9:])
	}
	s.Applied = index
	return s.save()
}

// State reports the applied index, and the first and last index of the log. StateReply has more fields.
func (s *store) State() cutcheck.StateReply {
	return cutcheck.StateAt(s.Applied, 1, uint64(len(s.Log)))
}

// Close stops your store.
func (s *store) Close() error { return nil }

func (s *store) save() error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return os.WriteFile(s.file, text, 0o600)
}
