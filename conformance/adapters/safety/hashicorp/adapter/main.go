// Command adapter runs the store under the profile safety, with the kit in the place of *raft.Raft.
package main

import (
	"bytes"
	"context"
	"io"
	"time"

	"example.com/store"
	"example.com/store/cutcheck"
	"github.com/hashicorp/raft"
)

// A proposal can wait in the library's apply channel while its node loses the leadership and wins it again.
var adapter = cutcheck.NodeAdapter{Name: "hashicorp-store", ProposalsOutliveTerm: true, EncryptsState: true, Open: open}

func main() { cutcheck.Main(adapter) }

// library is a store.Raft for one call. The call's context takes the place of the timeout.
type library struct {
	ctx  context.Context
	raft *cutcheck.Raft
}

func (l library) Apply(command []byte, _ time.Duration) raft.ApplyFuture {
	return future{err: l.raft.Propose(l.ctx, command)}
}

// Barrier is a log entry that the FSM does not see, as in the real library.
func (l library) Barrier(time.Duration) raft.Future { return future{err: l.raft.Propose(l.ctx, nil)} }

// future has only Error: the store asks for no index and no response.
type future struct {
	raft.ApplyFuture
	err error
}

func (f future) Error() error { return f.err }

type sink struct{ bytes.Buffer }

func (*sink) ID() string    { return "" }
func (*sink) Cancel() error { return nil }
func (*sink) Close() error  { return nil }

type node struct {
	fsm     *store.FSM
	raft    *cutcheck.Raft
	applied uint64
}

func open(start cutcheck.NodeContext) (cutcheck.Node, error) {
	fsm, err := store.NewFSM(start.MasterKey)
	return &node{fsm: fsm, raft: start.Raft}, err
}

func (n *node) store(ctx context.Context) store.Store {
	return store.Store{FSM: n.fsm, Raft: library{ctx, n.raft}}
}

func (n *node) Write(ctx context.Context, key, value string) error {
	return n.store(ctx).Put(key, value)
}

func (n *node) EnableEncryption(ctx context.Context) error { return n.store(ctx).EnableEncryption() }
func (n *node) RotateKey(ctx context.Context) error        { return n.store(ctx).RotateKey() }
func (n *node) OnLeadership(bool, uint64)                  {}

func (n *node) Read(key string) (string, bool, error) {
	value, found := n.fsm.Get(key)
	return value, found, nil
}

// Apply ignores the FSM's response, which the library only hands to the client.
func (n *node) Apply(index uint64, data []byte) error {
	n.fsm.Apply(&raft.Log{Index: index, Type: raft.LogCommand, Data: data})
	n.applied = index
	return nil
}

func (n *node) Snapshot() (uint64, []byte, error) {
	snapshot, err := n.fsm.Snapshot()
	if err != nil {
		return 0, nil, err
	}
	defer snapshot.Release()
	var to sink
	err = snapshot.Persist(&to)
	return n.applied, to.Bytes(), err
}

func (n *node) Restore(snapshot cutcheck.Entry) error {
	n.applied = snapshot.Index
	return n.fsm.Restore(io.NopCloser(bytes.NewReader(snapshot.Data)))
}
