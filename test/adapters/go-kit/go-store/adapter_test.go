package main

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"cutcheck/go-store/cutcheck"
	"go.etcd.io/raft/v3/raftpb"
)

// TestMain is the adapter: go test -c -o adapter && cutcheck run -- ./adapter. As a test it sees the code of a command.
func TestMain(*testing.M) {
	cutcheck.Main(cutcheck.Adapter{
		Name: "go-store", Open: open, InMemory: true, OwnFormat: true,
		Reasons: cutcheck.Reasons{cutcheck.ErrFatal: "raft-unwrap-failed"},
	})
}

// replica is one node, without its loop: the suite says what is committed.
type replica struct {
	*store
	start   cutcheck.Start
	applied uint64
}

func open(start cutcheck.Start) (s cutcheck.Store, err error) {
	err = cutcheck.Catch(func() {
		s = &replica{store: openStore(1, openLog(start.Directory, start.KEK, []uint64{1}), nil), start: start}
	})
	return s, err
}

func (r *replica) Close() error { return r.log.file.Close() }

func (r *replica) Append(entries []cutcheck.LogEntry) error {
	return cutcheck.Catch(func() {
		for _, entry := range entries {
			kind := map[string]raftpb.EntryType{"conf-change": raftpb.EntryConfChange}[entry.Type]
			r.log.save(raftpb.HardState{Term: uint64(entry.Term)}, []raftpb.Entry{{Index: uint64(entry.Index), Term: uint64(entry.Term), Type: kind, Data: entry.Data}})
		}
	})
}

// Write makes an entry of this store: a cutover, or a value under the index of the entry.
func (r *replica) Write(index uint64, content cutcheck.Content) []byte {
	op := fmt.Sprint(opPut, index, "\x00", string(content.Payload))
	if change, _ := cutcheck.ReadChange(content.Payload); change != nil && change.Does == cutcheck.Cutover {
		op = opCutover
	}
	if content.Sealed == nil {
		return []byte(op)
	}
	return r.log.cipher.Seal(content.Sealed.Nonce, content.Sealed.Nonce, []byte(op), place(index))
}

func (r *replica) Apply(index uint64, give cutcheck.Give) error {
	return cutcheck.Catch(func() {
		entries, err := r.log.Entries(index, index+1, math.MaxUint64)
		check(err)
		if entry := entries[0]; entry.Type == raftpb.EntryNormal && len(entry.Data) > 0 {
			op := r.log.decode(entry)
			if _, payload, put := strings.Cut(op, "\x00"); put {
				give([]byte(payload))
			} else if op == opCutover {
				give(r.start.Sent(index))
			}
			r.store.apply(entry)
		}
		r.applied = index
	})
}

func (r *replica) State() cutcheck.StateReply {
	state := cutcheck.StateAt(r.applied, 1, r.log.last())
	cutover := r.log.cutover
	if cutover > r.applied {
		cutover = 0 // it is in the log, and decides nothing yet
	}
	state.Cutover, state.Wrap = cutcheck.Some(cutcheck.U64(cutover)), cutcheck.Some(cutover != 0)
	return state
}
