// A small store with one of everything that level L2 asks for, as a test of the kit for Go: keys, a writer registry, epochs, a gate, a
// cutover. It is honest, and keeps the rules of the repair as far as its few lines reach.
package main

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"

	"cutcheck/test/cutcheck"
)

// disk has what outlives a restart: the log, and the state of the state machine with the keys.
type disk struct {
	directory string
	sync      bool
	passed    func(point string)
	log       []cutcheck.LogEntry // from index 1 on
	state     state
}

// state is written in one piece with each entry, so that a crash leaves the one before the entry or the one after it.
type state struct {
	Applied        uint64
	Cutover        uint64
	StorageCutover uint64
	Storage        bool
	KeyIndex       uint64 // the last entry that changed keys
	Keys           map[uint32]key
	Active         [3]uint32 // by purpose
	Rows           map[uint32]map[uint16]row
	Rejected       []rejection
}

type key struct {
	Purpose uint8
	Wrapped []byte
	Epoch   uint16
}

// row says who has written with a key, in which epochs.
type row struct {
	Node        uint64
	First, Last uint16
}

func openDisk(start cutcheck.Start) (*disk, error) {
	d := &disk{directory: start.Directory, sync: start.Sync, passed: start.Passed, state: state{Keys: map[uint32]key{}, Rows: map[uint32]map[uint16]row{}}}
	for file, into := range map[string]any{"log": &d.log, "state": &d.state} {
		text, err := os.ReadFile(filepath.Join(d.directory, file))
		if errors.Is(err, os.ErrNotExist) {
			continue
		}
		// A checksum stands before the text.
		if err != nil || len(text) < 4 || binary.BigEndian.Uint32(text) != crc32.ChecksumIEEE(text[4:]) || json.Unmarshal(text[4:], into) != nil {
			return nil, cutcheck.Refuse("log-unreadable")
		}
	}
	if d.state.Applied > uint64(len(d.log)) {
		return nil, cutcheck.Refuse("log-unreadable")
	}
	return d, nil
}

// append puts entries into the log, in the place of all from the first of them on.
func (d *disk) append(entries []cutcheck.LogEntry) error {
	log := append(append([]cutcheck.LogEntry{}, d.log[:entries[0].Index-1]...), entries...)
	if err := d.write("log", log); err != nil {
		return err
	}
	d.log = log
	return nil
}

func (d *disk) save(next state) error {
	if err := d.write("state", next); err != nil {
		return err
	}
	d.state = next
	return nil
}

// write replaces a file as a whole.
func (d *disk) write(name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	path := filepath.Join(d.directory, name)
	file, err := os.Create(path + ".tmp")
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err = file.Write(append(binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(text)), text...)); err == nil && d.sync {
		err = file.Sync()
	}
	if err == nil {
		d.passed(name + ".written")
		err = os.Rename(path+".tmp", path)
	}
	if err == nil {
		d.passed(name + ".renamed")
	}
	if folder, failed := os.Open(d.directory); err == nil && d.sync && failed == nil {
		defer folder.Close()
		err = folder.Sync()
	}
	return err
}

// copy returns a state that may be changed.
func (s state) copy() state {
	next := s
	next.Keys, next.Rows = map[uint32]key{}, map[uint32]map[uint16]row{}
	for id, key := range s.Keys {
		next.Keys[id] = key
	}
	for id, rows := range s.Rows {
		next.Rows[id] = map[uint16]row{}
		for node, row := range rows {
			next.Rows[id][node] = row
		}
	}
	return next
}
