package store

import (
	"bytes"
	"crypto/cipher"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// The first byte of an entry. No single bit flip turns one into another.
const (
	kindPlain  = 1 // values as JSON
	kindSealed = 2 // the number of a data key in 4 bytes, then the JSON encrypted with it
	kindKey    = 4 // a data key, wrapped with the master key. The first one is the cutover
)

// FSM is the replicated state: the values and the data keys. It keeps every key, since a proposal that was encrypted
// before a rotation may be committed after it.
type FSM struct {
	master cipher.AEAD

	mutex   sync.RWMutex // guards the rest
	values  map[string]string
	keys    []cipher.AEAD
	wrapped [][]byte // the entries that brought the keys
}

// NewFSM returns an empty state. The master key has 32 bytes, and is the same on all nodes.
func NewFSM(masterKey []byte) (*FSM, error) {
	master, err := newCipher(masterKey)
	if err != nil {
		return nil, err
	}
	return &FSM{master: master, values: map[string]string{}}, nil
}

// Get reads the applied state of this node.
func (f *FSM) Get(key string) (value string, found bool) {
	f.mutex.RLock()
	defer f.mutex.RUnlock()
	value, found = f.values[key]
	return value, found
}

func (f *FSM) encrypts() bool {
	f.mutex.RLock()
	defer f.mutex.RUnlock()
	return len(f.keys) > 0
}

// encode returns an entry that sets the values, encrypted with the newest key if there is one. The caller holds the mutex.
func (f *FSM) encode(values map[string]string) ([]byte, error) {
	text, err := json.Marshal(values)
	if err != nil || len(f.keys) == 0 {
		return append([]byte{kindPlain}, text...), err
	}
	newest := len(f.keys) - 1
	return seal(f.keys[newest], binary.BigEndian.AppendUint32([]byte{kindSealed}, uint32(newest)), text)
}

// Apply panics at an entry that it cannot read. The library would hand a returned error to the client and go on, and
// this replica would diverge.
func (f *FSM) Apply(entry *raft.Log) any {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	if err := f.apply(entry.Data); err != nil {
		panic(fmt.Errorf("entry %d: %w", entry.Index, err))
	}
	return nil
}

func (f *FSM) apply(data []byte) error {
	switch {
	case len(data) > 1 && data[0] == kindPlain:
		return json.Unmarshal(data[1:], &f.values)
	case len(data) > 5 && data[0] == kindSealed:
		number := binary.BigEndian.Uint32(data[1:])
		if uint64(number) >= uint64(len(f.keys)) {
			return fmt.Errorf("expected one of %d data keys, got number %d", len(f.keys), number)
		}
		text, err := unseal(f.keys[number], data[:5], data[5:])
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &f.values)
	case len(data) > 1 && data[0] == kindKey:
		raw, err := unseal(f.master, data[:1], data[1:])
		if err != nil {
			return err
		}
		key, err := newCipher(raw)
		if err == nil {
			f.keys, f.wrapped = append(f.keys, key), append(f.wrapped, bytes.Clone(data))
		}
		return err
	}
	return errors.New("expected values or a data key, got an unknown format")
}

// snapshot is a list of entries that rebuild the state: the keys, then all values.
type snapshot [][]byte

func (s snapshot) Persist(sink raft.SnapshotSink) error { return persist(sink, s) }

func persist(sink raft.SnapshotSink, content any) error {
	if err := json.NewEncoder(sink).Encode(content); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}

// Snapshot copies the state, so that Persist may run beside Apply.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) { return f.entries() }

func (f *FSM) entries() (snapshot, error) {
	f.mutex.RLock()
	defer f.mutex.RUnlock()
	values, err := f.encode(f.values)
	return append(append(snapshot{}, f.wrapped...), values), err
}

// Restore replaces the whole state. After an error the state is as before.
func (f *FSM) Restore(source io.ReadCloser) error {
	defer source.Close()
	var entries snapshot
	if err := json.NewDecoder(source).Decode(&entries); err != nil {
		return err
	}
	return f.replace(entries)
}

func (f *FSM) replace(entries snapshot) error {
	restored := FSM{master: f.master, values: map[string]string{}}
	for _, data := range entries {
		if err := restored.apply(data); err != nil {
			return fmt.Errorf("snapshot: %w", err)
		}
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	f.values = restored.values
	f.keys, f.wrapped = restored.keys, restored.wrapped
	return nil
}
