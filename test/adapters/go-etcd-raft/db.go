// The store that the Go blocks of the guide's section on etcd's raft call. It has no keys and no cutover.
package main

import (
	"bytes"
	"context"
	"errors"
	"sync/atomic"

	"go.etcd.io/raft/v3"
)

// disk stands for the files of a node.
type disk struct {
	Storage *raft.MemoryStorage
	applied atomic.Uint64
}

var disks = map[string]*disk{}

type DB struct {
	*disk
	Library *raft.RawNode
	Raft    interface {
		Propose([]byte) error
		HasReady() bool
		Ready() raft.Ready
		Advance(raft.Ready)
	}
	Hold      func(context.Context, func() error) (uint64, error)
	OnEntry   func(uint64)
	OnPayload func([]byte)
	OnRefusal func(error)
	Ended     chan struct{}
	events    chan func()
	wakeUp    chan struct{}
	failure   error
}

func Recover(directory string) (*DB, error) {
	if disks[directory] == nil {
		disks[directory] = &disk{Storage: raft.NewMemoryStorage()}
	}
	d := disks[directory]
	library, err := raft.NewRawNode(&raft.Config{
		ID: 1, Storage: d.Storage, Applied: d.applied.Load(), ElectionTick: 10, HeartbeatTick: 1, MaxInflightMsgs: 8,
	})
	return &DB{
		disk: d, Library: library, Raft: library,
		Ended: make(chan struct{}), events: make(chan func()), wakeUp: make(chan struct{}, 1),
	}, err
}

func (db *DB) Run() {
	defer close(db.Ended)
	for db.failure == nil {
		select {
		case event := <-db.events:
			event()
		case <-db.wakeUp:
		}
		if db.Raft.HasReady() {
			db.handle(db.Raft.Ready())
		}
	}
}

func (db *DB) handle(rd raft.Ready) {
	if !raft.IsEmptyHardState(rd.HardState) {
		_ = db.Storage.SetHardState(rd.HardState)
	}
	_ = db.Storage.Append(rd.Entries)
	for _, e := range rd.CommittedEntries {
		db.OnEntry(e.GetIndex())
		if e.GetIndex() <= db.Applied() {
			continue
		}
		if bytes.HasPrefix(e.Data, []byte{1}) && len(e.Data) >= 9 {
			db.OnPayload(e.Data[9:])
		}
		db.applied.Store(e.GetIndex())
	}
	db.Raft.Advance(rd)
}

func (db *DB) sendToLoop(_ context.Context, data []byte) error {
	answer := make(chan error, 1)
	db.events <- func() { answer <- db.Raft.Propose(data) }
	return <-answer
}

func (db *DB) Wake() {
	select {
	case db.wakeUp <- struct{}{}:
	default:
	}
}

func (db *DB) Stop() error {
	db.events <- func() { db.failure = errors.New("stopped") }
	<-db.Ended
	return nil
}

func (db *DB) Applied() uint64 { return db.applied.Load() }
func (db *DB) Err() error      { return db.failure }
