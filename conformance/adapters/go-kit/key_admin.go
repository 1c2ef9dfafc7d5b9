package cutcheck

import (
	"context"
	"errors"
	"fmt"
)

// KeyAdmin is an Admin that serves the other six RPCs, joins and the resync: declare the capability "admin".
//
// ServeAdmin and PrepareJoin block like Propose. They may call AskMember, and propose several entries, one after the
// other. Their context ends when the caller leaves or the term ends. If the entry of the call may still be applied,
// their error wraps ErrUnknown, with or without Decisions.Outcomes.
type KeyAdmin interface {
	Admin
	// ServeAdmin serves any RPC but GetCapability and EnableRaftEnvelope. Invoke passes it to a gRPC server.
	ServeAdmin(ctx context.Context, call AdminCall) (AdminResult, error)
	// PrepareJoin runs the checks and registrations that precede a membership change, and not the change itself.
	PrepareJoin(ctx context.Context, member AddMemberArgs) error
	// Resync durably adds the keys of the leader's response to ResyncSidecar, or returns ErrNoResync.
	Resync(response AdminResponse) error
}

// AdminCall is a call of an RPC.
type AdminCall struct {
	RPC       string // such as "RotateDEK"
	Request   AdminRequest
	Forwarded bool   // another node has forwarded it
	Leader    string // on a follower, the raft id of the leader; "": it is not known
}

// AdminResult is the answer to an RPC that has succeeded.
type AdminResult struct {
	Response AdminResponse
	Proposer *WriterRegistryEntry // whom the entry registered, if the request named another
}

// ErrNoResync is the error of Resync in a store that fetches no keys. Only the profile proposal permits that.
var ErrNoResync error = errUnsupported("sidecar.resync")

// keyCall is a call of a KeyAdmin. Its caller is among the leader's tickets, so a step-down or a halt ends it like a
// write. That ticket stands for the call's current proposal, and has no name while there is none.
type keyCall struct {
	caller
	hasEntry bool // a success means that an entry is applied
	result   AdminResult
}

func (s *server) keyAdminOf(n *node, operation string) (KeyAdmin, error) {
	if _, err := s.adminOf(n); err != nil {
		return nil, err
	}
	store, is := n.store.(KeyAdmin)
	if !is {
		return nil, errUnsupported(operation + ": make the store a cutcheck.KeyAdmin")
	}
	if s.refusesAsHalted(n) {
		return nil, errHalted
	}
	return store, nil
}

func (s *server) serveAdmin(n *node, args AdminArgs) (AdminReply, error) {
	store, err := s.keyAdminOf(n, args.Rpc)
	if err != nil {
		return AdminReply{}, err
	}
	call := AdminCall{RPC: args.Rpc, Request: args.Request, Forwarded: OrZero(args.Forwarded), Leader: n.leader.follows}
	c := &keyCall{hasEntry: call.RPC != "GetSidecarState" && call.RPC != "ResyncSidecar"}
	return s.startKeyCall(n, store, c, func(ctx context.Context) (err error) {
		c.result, err = store.ServeAdmin(ctx, call)
		return err
	}), nil
}

func (s *server) addMember(n *node, args AddMemberArgs) (AdminReply, error) {
	store, err := s.keyAdminOf(n, "members.add")
	if err != nil {
		return AdminReply{}, err
	}
	join := func(ctx context.Context) error { return store.PrepareJoin(ctx, args) }
	return s.startKeyCall(n, store, &keyCall{}, join), nil
}

func (s *server) resync(n *node, args ResyncArgs) (struct{}, error) {
	store, err := s.keyAdminOf(n, "sidecar.resync")
	if err == nil {
		err = store.Resync(args.Response)
		s.adoptHalt(n)
	}
	return struct{}{}, err
}

func (s *server) startKeyCall(n *node, store Admin, c *keyCall, serve func(context.Context) error) AdminReply {
	r := s.newRPC(n)
	r.keyCall = c
	c.decides, c.isKeyCall = true, true
	s.call(&c.caller, func(ctx context.Context) error { return serve(context.WithValue(ctx, askKey{}, s.askOf(r))) })
	n.leader.tickets = append(n.leader.tickets, &c.caller)
	return AdminReply{Call: r.name, Next: s.next(n, store, r)}
}

func (s *server) nextOfKeyCall(n *node, store Admin, r *rpc) AdminNext {
	t := &r.keyCall.caller
	isPaused := func() bool { return t.state != "" || len(r.probes) > 0 }
	s.await(n, t, "the admin call to propose, to ask a member or to return", isPaused, obstacles.delayAdmin)
	s.resolve(n)
	if t.state != "" {
		r.answer = s.keyAnswer(store, r.keyCall)
		s.adoptHalt(n)
		return *r.answer
	}
	s.busy.Lock()
	defer s.busy.Unlock()
	switch {
	case len(r.probes) > 0:
		return r.nextProbes()
	case t.entry != nil:
		return AdminNext{Is: "waits", For: "apply"}
	case t.proposal == nil:
		return AdminNext{Is: "waits", For: "turn"}
	}
	if t.name == "" {
		s.given++
		t.name = fmt.Sprint("t", s.given)
	}
	return AdminNext{Is: "ticket", Ticket: t.name}
}

// splitTicket ends the ticket of an entry that its keyCall has gone past, so that the call's next proposal gets a new
// one. It needs server.busy.
func (s *server) splitTicket(n *node, t *caller, applied uint64) {
	if t.entry == nil || t.proposal == nil && uint64(t.entry.Index) > applied {
		return
	}
	earlier := &caller{name: t.name, entry: t.entry, progress: progress{returned: true}}
	earlier.state, _ = s.inferTicketState(n, earlier, applied)
	n.leader.tickets = append(n.leader.tickets, earlier)
	t.name, t.entry = "", nil
}

func (s *server) keyAnswer(store Admin, c *keyCall) *AdminNext {
	next := &AdminNext{Is: "answer", Outcome: "not-appended"}
	var leader Forward
	switch now := s.progressOf(&c.caller); {
	case !now.returned:
		next.Code, next.Outcome = "UNKNOWN", "unknown"
	case errors.As(now.err, &leader):
		return &AdminNext{Is: "forward", To: string(leader)}
	case errors.Is(now.err, ErrUnknown):
		next.Code, next.Detail, next.Outcome = store.Code(now.err), now.err.Error(), "unknown"
	case now.err != nil:
		next.Code, next.Detail, next.Reasons = store.Code(now.err), now.err.Error(), s.why(&c.caller)
	default:
		next.Code, next.Response, next.Proposer = "OK", &c.result.Response, c.result.Proposer
		if c.hasEntry {
			next.Outcome = "applied"
		}
	}
	return next
}
