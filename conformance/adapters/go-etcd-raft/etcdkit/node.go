// Package etcdkit connects a Ready loop around etcd's raft.RawNode to cutcheck's Go kit.
// conformance/adapters/go-etcd-raft/README.md has the steps, and says what the suite cannot see in such a store.
//
// RawNode is the side that the loop calls, and Node the side that the kit calls:
//
//	entries, roles and snapshots                 node.go
//	committed entries, and their replay          apply.go
//	the pause of a proposal before the loop      hold.go
//	the queue between the two sides              steps.go
//	the methods of raft.RawNode                  rawnode.go
package etcdkit

import (
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// Loop describes the store's loop, which has not started yet. All fields but Batches are required.
type Loop struct {
	Library *raft.RawNode   // as the store has made it; the package trusts what it has recovered
	Storage raft.Storage    // the one in the library's raft.Config
	Wake    func()          // makes the loop call HasReady, even if it is busy now; it must not block
	Ended   <-chan struct{} // closed when the loop has ended, which is a halt
	Err     func() error    // why it has ended

	// Batches puts all entries of an apply or a replay into one Ready. The loop must then call Node.Begin before each.
	// It also selects three more habits of the library: a step-down can raise the term, BasicStatus shows the commit
	// index before the apply, and a single voter answers ReadIndex before its no-op is committed.
	Batches bool
}

// Node has Append, Apply, Again, Lead and Follow of a cutcheck.Leader. Embed it in your adapter's store.
type Node struct {
	start    cutcheck.Start
	loop     Loop
	replay   deliveries    // what the library would deliver at this start
	advanced chan struct{} // gets a signal at each Advance

	// Only Apply uses these.
	batch      deliveries // the committed entries that it has delivered last
	saveCommit *step      // the Ready after them

	// Only the loop uses these.
	saved        hardState // as the last Ready had it
	members      *raftpb.ConfState
	begun        []*step
	needsAdvance bool
	reads        [][]byte // the requests of ReadIndex that have no answer yet

	mu          sync.Mutex // guards the rest; never held while the store runs
	now         status
	queued      []*step
	idle        chan struct{} // closed when HasReady next returns false
	turn        *turn         // of the proposal that is on its way into the loop
	unapplied   deliveries    // those of the last Ready that the loop is not past
	applying    *delivery     // the one that it has begun
	hasReplayed bool
}

type hardState struct{ term, vote, commit uint64 }

type status struct {
	hardState
	soft                   raft.SoftState
	id, delivered, applied uint64
	transferee             uint64
}

// New returns both sides. Give the RawNode to the loop in place of the library's, start the loop, and call Replay.
func New(start cutcheck.Start, loop Loop) (*Node, *RawNode, error) {
	if err := loop.check(); err != nil {
		return nil, nil, err
	}
	members, err := membersOf(loop.Storage)
	if err != nil {
		return nil, nil, err
	}
	s := loop.Library.BasicStatus()
	n := &Node{start: start, loop: loop, advanced: make(chan struct{}, 1), saved: hardStateOf(s), members: members}
	n.now = status{hardState: n.saved, id: s.ID, delivered: s.Applied, applied: s.Applied}
	if loop.Batches {
		// A halt within a batch has kept the commit index of its applied entries from the loop.
		last, _ := loop.Storage.LastIndex() // check has read it
		n.now.commit = max(n.now.commit, min(start.Replay.AppliedBeforeHalt(), last))
	} else {
		start.NotTested("batches of committed entries, a commit backlog, a step-down to a higher term, "+
			"early reads of a single voter (set Loop.Batches)",
			"set Batches in etcdkit.Loop, and call Node.Begin before each committed entry, outside your locks")
	}
	start.NotTested("what raft.Storage recovers: term, vote, the snapshot's term, membership entries",
		"test that on real RawNodes, as conformance/adapters/go-etcd-raft/example/storage_test.go does")
	if err := n.queueReplay(s.Applied+1, n.now.commit); err != nil {
		return nil, nil, err
	}
	return n, &RawNode{n}, nil
}

func (l Loop) check() error {
	fields := reflect.ValueOf(l)
	for i := range fields.NumField() {
		if field := fields.Field(i); field.Kind() != reflect.Bool && field.IsNil() {
			return fmt.Errorf("etcdkit: expected Loop.%s, got nil", fields.Type().Field(i).Name)
		}
	}
	// The library has no getter for this option.
	if async := reflect.ValueOf(l.Library).Elem().FieldByName("asyncStorageWrites"); async.IsValid() && async.Bool() {
		return unsupported("AsyncStorageWrites", "turn it off, and save and apply each Ready before Advance")
	}
	last, err := l.Storage.LastIndex()
	if err == nil && hardStateOf(l.Library.BasicStatus()).commit > last {
		return unsupported("RawNode.Bootstrap", "return the members from Storage.InitialState, and leave the log empty")
	}
	return err
}

// unsupported names a use under which the suite's verdict would mean nothing. Where the store could take the error for
// a refusal by Raft and go on, the package panics with it.
func unsupported(use, remedy string) error {
	return errors.New("etcdkit does not support " + use + ": " + remedy)
}

func (n *Node) locked(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

// Append delivers Entries. A new leader gets its role together with its no-op, as from the library.
func (n *Node) Append(entries []cutcheck.LogEntry) error {
	leads := n.start.Raft.Leads()
	s := newStep(func(rd *raft.Ready) {
		for _, e := range entries {
			rd.Entries = append(rd.Entries, entryOf(e))
			n.now.raiseTerm(uint64(e.Term))
		}
		if leads && n.now.soft.RaftState != raft.StateLeader {
			n.now.term, n.now.vote = uint64(entries[0].Term), n.now.id
			n.now.soft = raft.SoftState{Lead: n.now.id, RaftState: raft.StateLeader}
		}
	})
	// The loop may be waiting in RawNode.Propose, and expects the entry in its very next Ready.
	var t *turn
	n.locked(func() {
		n.queued = append([]*step{s}, n.queued...)
		t = n.turn
	})
	if t != nil {
		n.endTurn(t, nil)
	}
	return n.await(s.done)
}

func (s *status) raiseTerm(term uint64) {
	if term > s.term {
		s.term, s.vote = term, raft.None
	}
}

// Lead has nothing left to do after the Append of the no-op.
func (n *Node) Lead(term, first uint64) {}

// Follow delivers the role of a follower that knows no leader. A loop that has ended needs none.
func (n *Node) Follow() {
	term := n.start.Raft.Term()
	_ = n.run(newStep(func(*raft.Ready) {
		n.stepDown()
		if n.loop.Batches {
			n.now.raiseTerm(term)
		}
	}))
}

func (n *Node) stepDown() { n.now.soft, n.reads = raft.SoftState{}, nil }

// Install delivers a Snapshot. A loop cannot refuse one, so first make the checks of your transport.
func (n *Node) Install(args cutcheck.SnapshotInstallArgs) (reply cutcheck.SnapshotInstallReply, err error) {
	index, term := uint64(args.Index), uint64(args.Term)
	if index <= n.status().applied {
		return reply, cutcheck.Refuse("snapshot-old")
	}
	// The library delivers no snapshot whose last entry the log has, so a loop may drop its whole log at a snapshot, as
	// raft.MemoryStorage does. The suite installs such snapshots too, so the entries after one come again with it.
	var tail raft.Ready
	last, _ := n.loop.Storage.LastIndex()
	if logTerm, err := n.loop.Storage.Term(index); err == nil && logTerm == term && index < last {
		if tail.Entries, err = n.loop.Storage.Entries(index+1, last+1, math.MaxUint64); err != nil {
			return reply, err
		}
	}
	return cutcheck.SnapshotInstallReply{Applied: args.Index}, n.run(newStep(func(rd *raft.Ready) {
		setSnapshot(rd, index, term, n.members, args.Data)
		rd.Entries = slices.Clone(tail.Entries)
		n.stepDown()
		n.now.raiseTerm(term)
		n.now.commit, n.now.delivered = index, index
	}))
}

// InLoop calls begin on the loop's goroutine and delivers an empty Ready. It returns once isDone holds at a HasReady.
// Either may be nil. Use it for work that the loop starts by itself, such as a compaction.
func (n *Node) InLoop(begin func(), isDone func() bool) error {
	s := newStep(func(*raft.Ready) {})
	s.begin, s.isDone = begin, isDone
	return n.run(s)
}

// StateAt is cutcheck.StateAt with the bounds of the storage.
func (n *Node) StateAt(applied uint64) cutcheck.StateReply {
	first, _ := n.loop.Storage.FirstIndex()
	last, _ := n.loop.Storage.LastIndex()
	return cutcheck.StateAt(applied, first, last)
}

func (n *Node) status() status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.now
}

var entryTypes = map[string]raftpb.EntryType{
	"conf-change":    raftpb.EntryConfChange,
	"conf-change-v2": raftpb.EntryConfChangeV2,
}

// dataOf returns nil for a no-op, as the library does.
func dataOf(e cutcheck.LogEntry) []byte { return append([]byte(nil), e.Data...) }
