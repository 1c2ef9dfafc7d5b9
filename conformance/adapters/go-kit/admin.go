package cutcheck

import (
	"context"
	"errors"
	"fmt"
	"sort"
)

// Admin is a Leader that serves the RPCs EnableRaftEnvelope and GetCapability: set Adapter.Admin. The kit takes the
// place of gRPC. Checks, time limits, codes and outcomes are the store's.
type Admin interface {
	Leader
	// Configure tells the node the members of its group, as its Raft core would.
	Configure(members MembersArgs)
	// GetCapability returns what this node says of itself.
	GetCapability() (CapabilityReport, error)
	// EnableRaftEnvelope is the whole call: its checks, the capability check through ask, and then the steps of Cutover.
	// Its error says what became of the entry, as under Decisions.Outcomes.
	EnableRaftEnvelope(ctx context.Context, request EnableRequest, ask Ask, reached Barrier) (EnableResponse, error)
	// Code returns the gRPC code of an error of these RPCs, such as "FAILED_PRECONDITION".
	Code(err error) string
}

// EnableRequest is the request of EnableRaftEnvelope.
type EnableRequest struct {
	ProposerNodeID     uint64
	ProposerLocalEpoch uint32
	Forwarded          bool   // another node has forwarded it
	Leader             string // on a follower, the raft id of the leader; "": it is not known
}

// EnableResponse is its response.
type EnableResponse struct {
	AppliedIndex     uint64
	WasAlreadyActive bool
	Members          []CapabilityReport   // what each member said, this node included
	Proposer         *WriterRegistryEntry // whom the entry registered, if the request named another
}

// Ask calls GetCapability on a member, and blocks until it answers or the context ends. Ask all members at once, each
// in a goroutine.
type Ask func(ctx context.Context, member string) (CapabilityReport, error)

type askKey struct{}

// AskMember is the Ask of the admin call from whose context ctx is derived.
func AskMember(ctx context.Context, member string) (CapabilityReport, error) {
	ask, is := ctx.Value(askKey{}).(Ask)
	if !is {
		return CapabilityReport{}, errors.New("AskMember: expected the context of an admin call or a child of it")
	}
	return ask(ctx, member)
}

// ErrUnreachable is the error of Ask for a member that does not answer.
var ErrUnreachable = Refuse("member-unreachable")

// Forward is the error with which a follower passes a call on to the node with this raft id.
type Forward string

func (f Forward) Error() string { return "forward the call to " + string(f) }

// rpc is a call of the admin service.
type rpc struct {
	name     string
	cutover  *call                             // only for EnableRaftEnvelope
	keyCall  *keyCall                          // only for a call of a KeyAdmin
	probes   map[string]chan *CapabilityReport // by member; server.busy guards it
	response EnableResponse
	answer   *AdminNext
}

func (s *server) newRPC(n *node) *rpc {
	s.given++
	r := &rpc{name: fmt.Sprint("a", s.given), probes: map[string]chan *CapabilityReport{}}
	n.leader.rpcs = append(n.leader.rpcs, r)
	return r
}

func (s *server) adminOf(n *node) (Admin, error) {
	if store, is := n.store.(Admin); is && s.Admin && n.leader != nil {
		return store, nil
	}
	return nil, errUnsupported("admin.enable: set Adapter.Leads and Adapter.Admin, and make the store an Admin")
}

func (s *server) members(n *node, args MembersArgs) (struct{}, error) {
	store, err := s.adminOf(n)
	if err == nil {
		store.Configure(args)
		s.resolve(n)
	}
	return struct{}{}, err
}

func (s *server) admin(n *node, args AdminArgs) (reply AdminReply, err error) {
	store, err := s.adminOf(n)
	if err != nil {
		return reply, err
	}
	if s.refusesAsHalted(n) {
		return reply, errHalted
	}
	var r *rpc
	switch args.Rpc {
	case "GetCapability":
		r = s.newRPC(n)
		r.answer = s.getCapability(store)
		s.adoptHalt(n)
	case "EnableRaftEnvelope":
		r = s.newRPC(n)
		s.enable(n, store, r, args)
	default:
		return s.serveAdmin(n, args)
	}
	return AdminReply{Call: r.name, Next: s.next(n, store, r)}, nil
}

func (s *server) getCapability(store Admin) *AdminNext {
	report, err := store.GetCapability()
	if err != nil {
		return &AdminNext{
			Is: "answer", Code: store.Code(err), Outcome: "not-appended", Reasons: s.named(err), Detail: err.Error(),
		}
	}
	return &AdminNext{Is: "answer", Code: "OK", Outcome: "not-appended", Response: &AdminResponse{
		EncryptionCapable: report.EncryptionCapable, BuildSha: report.BuildSha, SidecarPresent: report.SidecarPresent,
		FullNodeID: report.FullNodeID, LocalEpoch: report.LocalEpoch, ProtocolVersion: report.ProtocolVersion,
		KekOpened: report.KekOpened, RaftDekLoaded: report.RaftDekLoaded, GroupCount: report.GroupCount,
		AppliedIndex: report.AppliedIndex,
	}}
}

// enable starts EnableRaftEnvelope, and waits until the store needs something or returns.
func (s *server) enable(n *node, store Admin, r *rpc, args AdminArgs) {
	request := EnableRequest{
		ProposerNodeID:     uint64(OrZero(args.Request.ProposerNodeID)),
		ProposerLocalEpoch: OrZero(args.Request.ProposerLocalEpoch),
		Forwarded:          OrZero(args.Forwarded),
		Leader:             n.leader.follows,
	}
	ask := s.askOf(r)
	r.cutover = s.startCall(n, true, func(ctx context.Context, reached Barrier) (index uint64, err error) {
		ctx = context.WithValue(ctx, askKey{}, ask)
		r.response, err = store.EnableRaftEnvelope(ctx, request, ask, reached)
		return r.response.AppliedIndex, err
	})
	n.leader.calls = append(n.leader.calls, r.cutover)
}

// OrZero returns the value of an optional field, or zero if it was left out, as in proto3.
func OrZero[T any](field *T) (value T) {
	if field != nil {
		return *field
	}
	return value
}

func (s *server) askOf(r *rpc) Ask {
	return func(ctx context.Context, member string) (CapabilityReport, error) { return s.ask(ctx, r, member) }
}

func (s *server) ask(ctx context.Context, r *rpc, member string) (CapabilityReport, error) {
	answer := make(chan *CapabilityReport, 1)
	s.locked(func() { r.probes[member] = answer })
	defer s.locked(func() { delete(r.probes, member) })
	select {
	case report := <-answer:
		if report == nil {
			return CapabilityReport{}, ErrUnreachable
		}
		return *report, nil
	case <-ctx.Done():
		return CapabilityReport{}, ctx.Err()
	}
}

// next says what a call needs next, or returns its answer, which never changes.
func (s *server) next(n *node, store Admin, r *rpc) AdminNext {
	if r.answer != nil {
		return *r.answer
	}
	if r.keyCall != nil {
		return s.nextOfKeyCall(n, store, r)
	}
	s.awaitStep(n, r.cutover, r.probes)
	if _, answer := s.told(r.cutover); answer != nil {
		r.answer = adminAnswer(store, r, answer)
		return *r.answer
	}
	waitsForTurn := s.waitsForTurn(n, r.cutover)
	s.busy.Lock()
	defer s.busy.Unlock()
	if len(r.probes) > 0 {
		return r.nextProbes()
	}
	if r.cutover.phase == CutoverPhaseIdle {
		if waitsForTurn {
			return AdminNext{Is: "waits", For: "turn"}
		}
		r.cutover.phase = CutoverPhaseGated
	}
	return AdminNext{Is: "waits", For: "barrier", Cutover: r.cutover.name}
}

// nextProbes needs server.busy.
func (r *rpc) nextProbes() AdminNext {
	probes := AdminNext{Is: "probes"}
	for member := range r.probes {
		probes.Members = append(probes.Members, member)
	}
	sort.Strings(probes.Members)
	return probes
}

func adminAnswer(store Admin, r *rpc, answer *CutoverAnswer) *AdminNext {
	next := &AdminNext{Is: "answer", Outcome: answer.Is, Reasons: answer.Reasons}
	var leader Forward
	switch {
	case r.cutover.unanswered:
		next.Code = "UNKNOWN"
	case errors.As(r.cutover.err, &leader):
		return &AdminNext{Is: "forward", To: string(leader)}
	case r.cutover.err != nil:
		next.Code, next.Detail = store.Code(r.cutover.err), r.cutover.err.Error()
	default:
		next.Code, next.Proposer = "OK", r.response.Proposer
		next.Response = &AdminResponse{AppliedIndex: answer.Index, WasAlreadyActive: &r.response.WasAlreadyActive}
		for _, member := range r.response.Members {
			next.Response.CapabilitySummary = append(next.Response.CapabilitySummary, AdminResponseCapabilitySummary{
				FullNodeID: member.FullNodeID, EncryptionCapable: member.EncryptionCapable,
				BuildSha: member.BuildSha, SidecarPresent: member.SidecarPresent,
			})
		}
	}
	return next
}

// withRPC lets an event happen to a call, and says what that call needs next.
func (s *server) withRPC(n *node, name string, event func(*rpc) error) (reply AdminNextReply, err error) {
	store, err := s.adminOf(n)
	if err != nil {
		return reply, err
	}
	for _, r := range n.leader.rpcs {
		if r.name != name {
			continue
		}
		if r.answer == nil {
			err = event(r)
		}
		return AdminNextReply{Next: s.next(n, store, r)}, err
	}
	return reply, fmt.Errorf("this start has given no admin call %q", name)
}

func (s *server) capability(n *node, args CapabilityArgs) (AdminNextReply, error) {
	return s.withRPC(n, args.Call, func(r *rpc) error {
		s.locked(func() {
			if answer, asked := r.probes[args.Member]; asked {
				delete(r.probes, args.Member)
				answer <- args.Report
			}
		})
		s.settle(nil)
		return nil
	})
}

func (s *server) adminPoll(n *node, args AdminCallArgs) (AdminNextReply, error) {
	return s.withRPC(n, args.Call, func(*rpc) error { return nil })
}

func (s *server) adminExpire(n *node, args AdminCallArgs) (AdminNextReply, error) {
	return s.withRPC(n, args.Call, func(r *rpc) error {
		if r.keyCall != nil {
			return s.expireTicket(n, &r.keyCall.caller)
		}
		return s.expireCall(n, r.cutover)
	})
}
