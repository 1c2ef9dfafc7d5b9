package etcdkit

import (
	"context"
	"errors"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
)

// A turn lets one proposal into the loop. There is one at a time, so the package needs no proposal ids.
type turn struct {
	admitted chan struct{} // closed when submit may run
	returned chan error    // the result of submit
	proposed chan []byte   // the argument of RawNode.Propose
	verdict  chan error    // its result
	isUsed   bool          // Node.mu guards this
}

// Hold pauses an accepted proposal until the suite admits it, and then calls submit. ctx must derive from the one that
// the kit gave to Propose, Cutover or an admin call.
//
// Discard the first result, which is the entry's index or 0. RawNode.Propose returns no index, so a store that uses
// this one passes checks with knowledge that it lacks in production.
//
// submit sends the proposal to the loop, and returns the loop's refusal if there is one. It may wait until the entry is
// applied. It must decide nothing: the suite takes everything from its call to RawNode.Propose for one step, so a rule
// in submit passes although production has a gap after it.
func (n *Node) Hold(ctx context.Context, submit func() error) (uint64, error) {
	t := &turn{
		admitted: make(chan struct{}), returned: make(chan error, 1),
		proposed: make(chan []byte, 1), verdict: make(chan error, 1),
	}
	var index uint64
	var refusal error
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		index, refusal = n.propose(ctx, t)
	}()
	select {
	case <-t.admitted:
	case <-answered:
	}
	if !isClosed(t.admitted) {
		return 0, refusal
	}
	err := t.run(submit)
	<-answered
	// RawNode.Propose has told the loop of a drop. Reporting it here would hide a loop that ignores it.
	if err == nil && !errors.Is(refusal, cutcheck.ErrProposalDropped) {
		err = refusal
	}
	return index, err
}

// run calls submit on the caller's goroutine, where the kit recovers from a panic.
func (t *turn) run(submit func() error) (err error) {
	err = errors.New("the store has panicked")
	defer func() { t.returned <- err }()
	return submit()
}

// propose waits for the suite's decision on a proposal.
func (n *Node) propose(ctx context.Context, t *turn) (uint64, error) {
	defer n.endTurn(t, raft.ErrProposalDropped) // unless Append has ended it
	index, _, err := n.start.Raft.ProposeWith(ctx, func() ([]byte, error) { return n.admit(t) })
	if errors.Is(err, cutcheck.ErrProposalDropped) && !isClosed(t.admitted) {
		_, _ = n.admit(t) // the loop must hear of a drop from RawNode.Propose
	}
	return index, err
}

// admit begins a turn. It returns what the loop has proposed, or why it has not.
func (n *Node) admit(t *turn) ([]byte, error) {
	n.locked(func() { n.turn, n.now.transferee = t, raft.None })
	close(t.admitted)
	var err error
	select {
	case data := <-t.proposed:
		return data, nil
	case <-n.loop.Ended:
		err = n.failure()
	case err = <-t.returned:
		if data, isProposed := n.drainLoop(t); isProposed {
			return data, nil
		}
	}
	n.endTurn(t, raft.ErrProposalDropped)
	switch {
	case err == nil:
		err = unsupported("a proposal that the loop neither proposes nor refuses", "return its refusal from submit")
	case errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded):
		err = cutcheck.Refuse("call-expired")
	}
	return nil, err
}

// drainRounds is how often drainLoop sends the loop through its select. Go chooses uniformly between a waiting proposal
// and the wake-up, so the proposal is passed over every time with a probability of 2^-64.
const drainRounds = 64

// drainLoop keeps the turn open after submit has returned. A caller may leave while its proposal is in the loop's hands
// or in a buffered channel, and the next turn must not take that proposal for its own.
func (n *Node) drainLoop(t *turn) (data []byte, isProposed bool) {
	for range drainRounds {
		idle := make(chan struct{})
		n.locked(func() { n.idle = idle })
		n.loop.Wake()
		select {
		case data := <-t.proposed:
			return data, true
		case <-n.loop.Ended:
			return nil, false
		case <-n.advanced: // the loop may not ask again before the next wake-up
		case <-idle:
		}
	}
	return nil, false
}

func (n *Node) endTurn(t *turn, verdict error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.turn == t {
		n.turn = nil
		t.verdict <- verdict
	}
}

// Propose is the append: when it returns nil, the next Ready has the entry. A transfer drops it.
func (r *RawNode) Propose(data []byte) error {
	if r.n.status().transferee != raft.None {
		return raft.ErrProposalDropped
	}
	var t *turn
	r.n.locked(func() {
		if open := r.n.turn; open != nil && !open.isUsed {
			t, open.isUsed = open, true
		}
	})
	if t == nil {
		panic(unsupported("a call of RawNode.Propose outside Hold, or a second one within it",
			"pass each proposal through Hold, and propose it at once and only once; turn background proposals off"))
	}
	t.proposed <- append([]byte{}, data...)
	return <-t.verdict
}
