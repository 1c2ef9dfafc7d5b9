package store

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
)

// DurableFSM saves the state of an FSM in a file after every change, so that a node has its values as soon as it starts.
// It rewrites the whole file each time, which suits only a small state. The library never calls Apply, Snapshot and
// Restore at the same time, so applied needs no lock.
type DurableFSM struct {
	fsm     *FSM
	path    string
	applied uint64
}

// savedState is the content of the state file, and of a snapshot. Index and state change together or not at all.
type savedState struct {
	Applied uint64
	Entries snapshot
}

// OpenDurableFSM loads the state file of the directory into an empty FSM. There is no file at the first start.
func OpenDurableFSM(fsm *FSM, directory string) (*DurableFSM, error) {
	d := &DurableFSM{fsm: fsm, path: filepath.Join(directory, "state")}
	file, err := os.Open(d.path)
	if errors.Is(err, fs.ErrNotExist) {
		return d, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if err := d.load(file); err != nil {
		return nil, fmt.Errorf("cannot read the state file: %w", err)
	}
	return d, nil
}

// Applied is the index of the last entry in the state.
func (d *DurableFSM) Applied() uint64 { return d.applied }

// Apply skips the entries that the state has already: the library replays its log after a restart.
func (d *DurableFSM) Apply(entry *raft.Log) any {
	if entry.Index <= d.applied {
		return nil
	}
	response := d.fsm.Apply(entry)
	d.applied = entry.Index
	d.save()
	return response
}

// Snapshot includes the applied index, since the library does not pass it to Restore.
func (d *DurableFSM) Snapshot() (raft.FSMSnapshot, error) { return d.state() }

// Restore replaces the state and its file.
func (d *DurableFSM) Restore(source io.ReadCloser) error {
	defer source.Close()
	if err := d.load(source); err != nil {
		return err
	}
	d.save()
	return nil
}

func (s savedState) Persist(sink raft.SnapshotSink) error { return persist(sink, s) }
func (savedState) Release()                               {}

func (d *DurableFSM) state() (savedState, error) {
	entries, err := d.fsm.entries()
	return savedState{d.applied, entries}, err
}

func (d *DurableFSM) load(source io.Reader) error {
	var state savedState
	if err := json.NewDecoder(source).Decode(&state); err != nil {
		return err
	}
	if err := d.fsm.replace(state.Entries); err != nil {
		return err
	}
	d.applied = state.Applied
	return nil
}

// save halts the node if the disk fails.
func (d *DurableFSM) save() {
	state, err := d.state()
	if err == nil {
		err = replaceFile(d.path, state)
	}
	if err != nil {
		panic(fmt.Errorf("cannot save the state file: %w", err))
	}
}

// replaceFile leaves the old content or the new one, whenever the process crashes or the power fails.
func replaceFile(path string, state savedState) error {
	file, err := os.OpenFile(path+".tmp", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := json.NewEncoder(file).Encode(state); err != nil {
		return err
	}
	// Without this fsync, the rename may reach the disk before the content does.
	if err := file.Sync(); err != nil {
		return err
	}
	if err := os.Rename(file.Name(), path); err != nil {
		return err
	}
	// Without this one, a power loss may undo the rename.
	directory, err := os.Open(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer directory.Close()
	return directory.Sync()
}
