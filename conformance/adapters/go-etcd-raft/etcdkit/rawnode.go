package etcdkit

import (
	"context"
	"errors"
	"math"
	"slices"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
)

// RawNode has the methods of raft.RawNode, except Bootstrap: declare an interface with those that your loop calls.
// Like the library's, it is not safe for concurrent use. It sends no messages.
type RawNode struct{ n *Node }

// HasReady also ends the earlier steps, unless the last Ready still lacks its Advance.
func (r *RawNode) HasReady() bool {
	n := r.n
	if !n.needsAdvance {
		r.endSteps()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.queued) == 0 && n.idle != nil {
		close(n.idle)
		n.idle = nil
	}
	return len(n.queued) > 0
}

// endSteps runs when the loop asks for more. Advance would be too early, since a loop may publish its role after that.
func (r *RawNode) endSteps() {
	n := r.n
	r.answerReads() // first, so that an answer is queued before the kit's next step
	n.locked(func() {
		n.finishBefore(math.MaxUint64)
		n.now.transferee = raft.None
	})
	n.begun = slices.DeleteFunc(n.begun, func(s *step) bool {
		isDone := s.isDone == nil || s.isDone()
		if isDone {
			close(s.done)
		}
		return isDone
	})
}

// answerReads waits, like the library, until the leader has committed its no-op. A single voter does not wait.
func (r *RawNode) answerReads() {
	n, reads := r.n, r.n.reads
	if len(reads) == 0 {
		return
	}
	index, err := n.start.Raft.ReadIndex(context.Background())
	if n.loop.Batches && errors.Is(err, cutcheck.ErrLeaderNotReady) && len(r.voters()) == 1 {
		index, err = hardStateOf(r.BasicStatus()).commit, nil
	}
	if err == nil {
		n.reads = nil
		n.enqueue(newStep(func(rd *raft.Ready) {
			for _, request := range reads {
				rd.ReadStates = append(rd.ReadStates, raft.ReadState{Index: index, RequestCtx: request})
			}
		}))
	}
}

// Ready has a SoftState or a HardState only if that has changed.
func (r *RawNode) Ready() (rd raft.Ready) {
	n := r.n
	if n.needsAdvance {
		panic(unsupported("Ready before the Advance of the last Ready",
			"save, apply and advance each Ready in the loop, and end the loop at a halt"))
	}
	r.endSteps() // a loop need not call HasReady
	n.needsAdvance = true
	var s *step
	n.locked(func() {
		if len(n.queued) > 0 {
			s, n.queued = n.queued[0], n.queued[1:]
		}
	})
	if s == nil {
		return rd
	}
	n.begun = append(n.begun, s)
	if s.begin != nil {
		s.begin()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	was := n.now.soft
	s.fill(&rd)
	if soft := n.now.soft; soft != was {
		rd.SoftState = &soft
	}
	if n.now.hardState != n.saved {
		rd.HardState = n.now.hardState.encode()
	}
	rd.MustSync = raft.MustSync(n.now.hardState.encode(), n.saved.encode(), len(rd.Entries))
	n.saved = n.now.hardState
	return rd
}

// Advance counts the committed entries and the snapshot of the last Ready as applied.
func (r *RawNode) Advance(raft.Ready) {
	n := r.n
	n.needsAdvance = false
	n.locked(func() { n.now.applied = n.now.delivered })
	select {
	case n.advanced <- struct{}{}:
	default:
	}
}

// ReadIndex answers with a ReadState. A follower drops the request.
func (r *RawNode) ReadIndex(request []byte) {
	if r.BasicStatus().RaftState == raft.StateLeader {
		r.n.reads = append(r.n.reads, slices.Clone(request))
	}
}

// BasicStatus describes the last Ready. With Loop.Batches, its commit index may be ahead of that.
func (r *RawNode) BasicStatus() raft.BasicStatus {
	s := r.n.status()
	s.commit = max(s.commit, s.delivered)
	if r.n.loop.Batches {
		s.commit = max(s.commit, r.n.start.Raft.CommitIndex())
	}
	return raft.BasicStatus{
		ID: s.id, HardState: s.hardState.encode(), SoftState: s.soft, Applied: s.applied, LeadTransferee: s.transferee,
	}
}

// TransferLeader sets LeadTransferee if this node leads, and the target is another voter. The suite holds the
// elections, so the transfer times out at the next HasReady.
func (r *RawNode) TransferLeader(to uint64) {
	n := r.n
	_, isVoter := r.voters()[to]
	n.locked(func() {
		if isVoter && to != n.now.id && n.now.soft.RaftState == raft.StateLeader {
			n.now.transferee = to
		}
	})
}

func (r *RawNode) voters() map[uint64]struct{} { return r.n.loop.Library.Status().Config.Voters.IDs() }

// Status has the members, and no progress of followers.
func (r *RawNode) Status() raft.Status {
	return raft.Status{BasicStatus: r.BasicStatus(), Config: r.n.loop.Library.Status().Config}
}

// WithProgress visits the members. Their progress never changes.
func (r *RawNode) WithProgress(visit func(uint64, raft.ProgressType, tracker.Progress)) {
	r.n.loop.Library.WithProgress(visit)
}

// ApplyConfChange lets the library compute the new members.
func (r *RawNode) ApplyConfChange(change raftpb.ConfChangeI) *raftpb.ConfState {
	r.n.members = r.n.loop.Library.ApplyConfChange(change)
	return r.n.members
}

// ProposeConfChange always fails.
func (*RawNode) ProposeConfChange(raftpb.ConfChangeI) error {
	return unsupported("ProposeConfChange", "the suite appends membership changes itself")
}

// Step ignores every message but a proposal, which it cannot append.
func (*RawNode) Step(m message) error {
	switch count := proposalsIn(m); {
	case count > 1:
		panic(unsupported("batched proposals", "call RawNode.Propose for each"))
	case count == 1:
		panic(unsupported("a proposal through Step", "call RawNode.Propose"))
	}
	return nil
}

// These have no effect: the suite holds the elections and carries the entries.

func (*RawNode) Tick()                                      {}
func (*RawNode) TickQuiesced()                              {}
func (*RawNode) Campaign() error                            { return nil }
func (*RawNode) ForgetLeader() error                        { return nil }
func (*RawNode) ReportUnreachable(uint64)                   {}
func (*RawNode) ReportSnapshot(uint64, raft.SnapshotStatus) {}
