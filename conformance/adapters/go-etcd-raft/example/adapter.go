package main

import (
	"context"
	"encoding/json"
	"io"
	"log"
	"slices"

	cutcheck "cutcheck/adapters/go-kit"
	"cutcheck/etcdraft/etcdkit"
	"go.etcd.io/raft/v3"
)

// looped is the store as the kit sees it. Append, Apply, Again, Lead and Follow come from etcdkit, and so pass through
// the loop. All other methods come from the node: calls embeds it one level deeper, so that those of etcdkit win.
type looped struct {
	*etcdkit.Node
	calls
	loop *loop
}

type calls struct{ *node }

func openLooped(start cutcheck.Start) (cutcheck.Store, error) {
	store, err := open(start)
	if err != nil {
		return nil, err
	}
	n := store.(*node)
	l, library, err := newLoop(n, []uint64{n.id})
	if err != nil {
		return nil, err
	}
	kit, standIn, err := etcdkit.New(start, etcdkit.Loop{
		Library: library, Storage: l.storage, Wake: l.wake, Ended: l.ended, Err: func() error { return l.failure },
		Batches: true,
	})
	if err != nil {
		return nil, err
	}
	l.raft, l.begin, l.give, l.refused = standIn, kit.Begin, kit.Give, kit.Refused
	n.raft = held{kit, l}
	flushed := n.state.Applied
	go l.run()
	_ = kit.Replay(flushed, nil) // after an error, this store has started and halted
	return &looped{kit, calls{n}, l}, nil
}

// held pauses a proposal between the node, which has accepted and wrapped it, and the loop.
type held struct {
	kit  *etcdkit.Node
	loop *loop
}

func (h held) Propose(ctx context.Context, data []byte) (index, term uint64, err error) {
	_, err = h.kit.Hold(ctx, func() (err error) {
		index, term, err = h.loop.Propose(ctx, data)
		return err
	})
	return index, term, err
}

func (s *looped) Close() error {
	s.loop.stop()
	return nil
}

// install makes the check that the loop makes when it receives a snapshot.
func install(store cutcheck.Store, args cutcheck.SnapshotInstallArgs) (cutcheck.SnapshotInstallReply, error) {
	s := store.(*looped)
	if err := s.loop.storage.check(args); err != nil {
		return cutcheck.SnapshotInstallReply{}, err
	}
	return s.Install(args)
}

// init changes the adapter that go-store's main serves.
func init() {
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	serve = func(a cutcheck.Adapter) {
		a.Name, a.Open = "go-store on etcd's raft", openLooped
		a.Decides = cutcheck.Decisions{Outcomes: true} // Raft guards the log, and a halted loop gets no requests
		a.Reasons[raft.ErrProposalDropped] = "proposal-dropped"
		for name, run := range a.Operations {
			a.Operations[name] = func(s cutcheck.Store, args json.RawMessage) (any, error) {
				return run(s.(*looped).node, args)
			}
		}
		a.Operations["snapshot.install"] = cutcheck.Operation(install)
		declare := a.Declare
		a.Declare = func(hello *cutcheck.HelloReply) {
			declare(hello)
			hello.Caps = slices.DeleteFunc(hello.Caps, func(c string) bool { return c == "apply.beside-loop" })
		}
		cutcheck.Main(a)
	}
}
