package cutcheck

import "time"

// Raft may drop a proposal of a healthy leader, as etcd's does at its limit of uncommitted entries.

// longestBackoff is how long the kit waits for a store to answer its caller or to propose again.
const longestBackoff = 2 * time.Second

func (s *server) drop(n *node, args TicketArgs) (struct{}, error) {
	l, err := s.leading(n)
	if err != nil {
		return struct{}{}, err
	}
	t, err := l.ticket(args.Ticket)
	if err == nil {
		err = s.awaitTurn(n, t)
	}
	if err == nil {
		s.dropProposal(n, t)
	}
	return struct{}{}, err
}

func (s *server) dropCutover(n *node, args CallArgs) (CutoverPollReply, error) {
	c, err := n.call(args.Call)
	if err == nil && c.phase == CutoverPhaseDrained && s.resume(n, c) {
		s.dropProposal(n, &c.caller)
	}
	return s.poll(n, args)
}

func (s *server) dropProposal(n *node, c *caller) {
	if s.progressOf(c).proposal == nil {
		return
	}
	c.dropped = true
	s.refuse(c, ErrProposalDropped)
	s.sleepUntil(longestBackoff, func() bool { return c.returned || c.proposal != nil })
	s.resolve(n)
}
