package main

import (
	"context"
	"errors"
	"io"
	"log"
	"net/http"
	"testing"

	"cutcheck/go-store/cutcheck"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// TestMain is the adapter: go test -c -o adapter && cutcheck run -- ./adapter. As a test it sees the code of a command.
func TestMain(*testing.M) {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	cutcheck.Main(cutcheck.NodeAdapter{Name: "go-store", ProposalsOutliveTerm: true, EncryptsState: true, Open: open})
}

// node is the store without its loop. The kit's goroutine takes the place of the one in run.
type node struct {
	store *store
	raft  *cutcheck.Raft
	term  uint64
}

func open(start cutcheck.NodeContext) (cutcheck.Node, error) {
	return &node{store: openStore(1, openLog(start.Directory, start.MasterKey, []uint64{1}), nil), raft: start.Raft}, nil
}

func (n *node) Close() error { return n.store.log.file.Close() }

func (n *node) OnLeadership(_ bool, term uint64) { n.term = term }

func (n *node) OnAppend(entries []cutcheck.Entry) error {
	var converted []raftpb.Entry
	for _, entry := range entries {
		converted = append(converted, raftpb.Entry{Index: entry.Index, Term: entry.Term, Data: entry.Data})
	}
	n.store.log.save(raftpb.HardState{}, converted)
	return nil
}

// Apply takes the entry from the store's log, so that a restart tests the file too.
func (n *node) Apply(index uint64, _ []byte) error {
	entries, err := n.store.log.Entries(index, index+1, 0)
	if err == nil {
		n.store.apply(entries[0])
	}
	return err
}

func (n *node) Read(key string) (string, bool, error) {
	value, found := n.store.values[key]
	return value, found, nil
}

func (n *node) Write(ctx context.Context, key, value string) error {
	return n.propose(ctx, opPut+key+"\x00"+value)
}

func (n *node) EnableEncryption(ctx context.Context) error { return n.propose(ctx, opCutover) }

// propose is store.propose with the kit in the place of the RawNode. The answer comes from store.apply.
func (n *node) propose(ctx context.Context, op string) error {
	s, result := n.store, make(chan answer, 1)
	_, err := n.raft.Append(ctx, func(index uint64) ([]byte, error) {
		if op == opCutover && s.log.cutover != 0 {
			op = opGet
		}
		s.waiting[index] = caller{n.term, result}
		return s.log.encode(index, op), nil
	})
	if err != nil {
		return err
	}
	select {
	case got := <-result:
		if got.status != http.StatusOK {
			return errors.New(got.text)
		}
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
