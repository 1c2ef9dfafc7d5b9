package cutcheck

import (
	"context"
	"errors"
	"runtime"
	"sync/atomic"
	"time"
)

// The operation race lets writes and a cutover overlap, with a Barrier that does nothing. This file plays Raft for
// them, and race_calls.go starts them. The kit judges nothing: it reports the log and the answers.

type race struct {
	server *server
	node   *node
	args   RaceArgs

	writeCtx, cutoverCtx context.Context
	heldUntil            time.Time     // until then, writes wait in Raft
	patience             time.Duration // how long nothing may move
	probing              atomic.Bool   // refused writes are retried

	// server.busy guards the rest.
	writeQueue, cutoverQueue proposalQueue
	unsent                   []Hex // writes that have not been tried, or were refused
	goroutines               int   // those of the race that have not ended
	cutovers                 int   // the calls that have not returned
	reply                    RaceReply
}

// proposalQueue has proposals in the order of their arrival. Each gets a caller of its own.
type proposalQueue []*caller

func (q *proposalQueue) push() *caller {
	c := &caller{}
	*q = append(*q, c)
	return c
}

// first returns the caller of the oldest proposal that still waits, or nil.
func (q proposalQueue) first() *caller {
	for _, c := range q {
		if c.proposal != nil {
			return c
		}
	}
	return nil
}

func (s *server) race(n *node, args RaceArgs) (reply RaceReply, err error) {
	if _, err := s.leading(n); err != nil {
		return reply, err
	}
	// On one thread, every goroutine runs whenever another yields, however loaded the machine is. On several, they also
	// meet where none yields. So half of the rounds use each.
	if OrZero(args.Lead)%2 != 0 {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer s.settle(nil)
	defer cancel()
	r := &race{server: s, node: n, args: args, patience: patience}
	r.writeCtx = context.WithValue(ctx, callerKey{}, &caller{queue: &r.writeQueue})
	r.cutoverCtx = context.WithValue(ctx, callerKey{}, &caller{queue: &r.cutoverQueue})

	r.begin()
	err = r.serveProposals()
	succeeded := s.holds(func() bool { return r.reply.Succeeded })
	if err == nil && succeeded && n.halted == nil {
		r.writeTogether(args.After)
		err = r.serveProposals()
	}
	s.locked(func() { reply = r.reply })
	reply.Succeeded = succeeded
	if n.halted != nil {
		reply.Halted = &RaceHalted{Reasons: n.halted.reasons, Index: U64(n.halted.index)}
	}
	return reply, err
}

// serveProposals commits what the calls propose, until all have returned, the replica halts, or nothing moves.
func (r *race) serveProposals() error {
	s := r.server
	for r.node.halted == nil && s.fault.Load() == nil {
		moved := s.sleepUntil(r.patience, func() bool {
			next, _ := r.nextProposal()
			return next != nil || r.goroutines == 0
		})
		s.settle(nil)
		s.busy.Lock()
		next, ofCutover := r.nextProposal()
		isOver := r.goroutines == 0
		s.busy.Unlock()
		switch {
		case next != nil:
			if err := r.replicate(next, ofCutover); err != nil {
				return err
			}
		case isOver:
			return nil
		case !moved:
			r.patience /= 5 // a second stall must still fit into the time limit of a request
			return nil
		}
	}
	return nil
}

// nextProposal lets a cutover entry overtake every write that the drain has not waited for. It needs server.busy.
func (r *race) nextProposal() (next *caller, ofCutover bool) {
	if next = r.cutoverQueue.first(); next != nil {
		return next, true
	}
	if r.cutovers > 0 && time.Now().Before(r.heldUntil) {
		return nil, false
	}
	return r.writeQueue.first(), false
}

// replicate appends, commits and applies a proposal. Writes probe the gate while that happens to a cutover entry.
func (r *race) replicate(proposer *caller, ofCutover bool) (err error) {
	s, n := r.server, r.node
	during := func(_ time.Duration, step func()) { step() }
	if ofCutover {
		during = r.probeDuring
		r.heldUntil = time.Time{}
	}
	var entry LogEntry
	during(probeAfterAppend, func() { entry, err = s.appendProposal(n, proposer) })
	if err != nil {
		s.refuse(proposer, err)
		if len(s.reasons(err)) > 0 {
			return nil // the store has refused the append
		}
		return err
	}
	s.settle(nil) // the proposer waits for the apply now
	if _, err := s.commit(n, CommitArgs{To: entry.Index}); err != nil {
		return err
	}
	var applied ApplyReply
	during(probeAfterApply, func() { applied, err = s.apply(n, ApplyArgs{}) })
	var halted *halt
	if errors.As(err, &halted) {
		applied.Results, err = halted.results, nil
	}
	s.locked(func() {
		r.reply.Entries = append(r.reply.Entries, entry)
		r.reply.Results = append(r.reply.Results, applied.Results...)
	})
	return err
}
