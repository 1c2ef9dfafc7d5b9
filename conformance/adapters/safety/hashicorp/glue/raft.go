// Package glue puts the kit of cutcheck in the place of hashicorp/raft, with that library's contract. Copy it as it
// is, and change only the import path of the kit.
package glue

import (
	"context"
	"errors"
	"sync"
	"time"

	"example.com/store/cutcheck"
	"github.com/hashicorp/raft"
)

// Raft has the methods of *raft.Raft that a store calls to write.
type Raft struct {
	kit      *cutcheck.Raft
	leaderCh chan bool

	mutex    sync.Mutex // guards the rest
	pending  []*future  // oldest first
	appended map[position]*future
}

type position struct{ index, term uint64 }

// NewRaft returns the library of a node that starts.
func NewRaft(start cutcheck.NodeContext) *Raft {
	return &Raft{kit: start.Raft, leaderCh: make(chan bool, 1), appended: map[position]*future{}}
}

// Apply returns when the library has accepted the command. Accepted commands are appended in order; until then, a
// later command may overtake it. The suite drops proposals, which stands for the timeout and for a leadership transfer.
func (r *Raft) Apply(command []byte, _ time.Duration) raft.ApplyFuture {
	f := &future{command: command, accepted: make(chan struct{}), done: make(chan struct{})}
	r.mutex.Lock()
	r.pending = append(r.pending, f)
	r.mutex.Unlock()
	go r.propose(f)
	<-f.accepted
	return f
}

// Barrier is a log entry that the FSM does not see.
func (r *Raft) Barrier(timeout time.Duration) raft.Future { return r.Apply(nil, timeout) }

// State changes at once. A node is never a candidate.
func (r *Raft) State() raft.RaftState {
	if r.kit.Leads() {
		return raft.Leader
	}
	return raft.Follower
}

// LeaderCh is late, and keeps only the newest change. Unlike the library's, it is closed at a crash.
func (r *Raft) LeaderCh() <-chan bool { return r.leaderCh }

// propose hands one proposal to the kit. It is that of the caller, unless an accepted one comes first.
func (r *Raft) propose(own *future) {
	var f *future
	ctx := context.Background()
	entry, err := r.kit.Append(ctx, func(uint64) ([]byte, error) {
		f = r.next(own)
		return f.command, nil
	})
	if err != nil {
		r.next(own).finish(translate(err, raft.ErrNotLeader))
		return
	}
	at := position{entry.Index, entry.Term}
	r.mutex.Lock()
	r.appended[at] = f
	f.index = entry.Index
	f.accept()
	r.mutex.Unlock()

	err = r.kit.Applied(ctx, entry)
	r.mutex.Lock()
	delete(r.appended, at)
	r.mutex.Unlock()
	f.finish(translate(err, raft.ErrLeadershipLost))
}

// next removes the pending future whose turn it is.
func (r *Raft) next(own *future) *future {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	at := 0
	for i, f := range r.pending {
		if f == own && !r.pending[0].isAccepted() {
			at = i
		}
	}
	f := r.pending[at]
	r.pending = append(r.pending[:at], r.pending[at+1:]...)
	return f
}

// acceptAll lets every waiting Apply return, and says whether there was one.
func (r *Raft) acceptAll() (some bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	for _, f := range r.pending {
		some = some || !f.isAccepted()
		f.accept()
	}
	return some
}

// respond keeps the result of FSM.Apply for the caller, if that is on this node.
func (r *Raft) respond(entry *raft.Log, response any) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if f := r.appended[position{entry.Index, entry.Term}]; f != nil {
		f.response = response
	}
}

func translate(err, notLeader error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, cutcheck.ErrProposalDropped):
		return raft.ErrLeadershipTransferInProgress
	}
	return notLeader
}

type future struct {
	command        []byte
	accepted, done chan struct{}
	index          uint64
	response       any
	err            error
}

func (f *future) Index() uint64 { return f.index }
func (f *future) Response() any { return f.response }

func (f *future) Error() error {
	<-f.done
	return f.err
}

func (f *future) isAccepted() bool {
	select {
	case <-f.accepted:
		return true
	default:
		return false
	}
}

func (f *future) accept() {
	if !f.isAccepted() {
		close(f.accepted)
	}
}

func (f *future) finish(err error) {
	f.err = err
	close(f.done)
	f.accept()
}
