package cutcheck

import (
	"context"
	"errors"
)

// What a caller hears. Success is always the store's answer. An error is too if the store decides outcomes; otherwise
// the kit classifies it by whether the entry was appended. A caller that left without an answer knows nothing.

// ticketState returns the final state of a ticket whose store has returned, or whose caller has left.
func (s *server) ticketState(n *node, t *caller, applied uint64) (state string, why []string) {
	var refused *ordinary
	switch {
	case t.returned && t.err == nil:
		return "done", nil
	case !t.decides:
		return s.inferTicketState(n, t, applied)
	case !t.returned || errors.Is(t.err, ErrUnknown):
		return "unknown", nil
	case t.isKeyCall && t.entry != nil: // the error is about the call, and this entry may only have prepared it
		return s.inferTicketState(n, t, applied)
	case errors.As(t.err, &refused):
		return "done", s.named(t.err)
	}
	switch why = s.why(t); {
	case contains(why, "call-expired"):
		return "cancelled", nil
	case contains(why, "not-leader") || t.ended != nil && (errors.Is(t.err, t.ended) || expired(t.err)):
		return "lost", nil
	}
	return "refused", why
}

func (s *server) inferTicketState(n *node, t *caller, applied uint64) (state string, why []string) {
	switch {
	case t.entry == nil && t.ended != nil && t.ended != errExpired:
		return "lost", nil
	case t.entry == nil && (t.ended != nil || errors.Is(t.err, context.DeadlineExceeded)):
		return "cancelled", nil
	case t.entry == nil:
		return "refused", s.namedFor(t)
	case !t.returned || t.ended == errExpired || uint64(t.entry.Index) > applied:
		return "unknown", nil
	case uint64(t.entry.Index) >= n.next: // an installed snapshot covers it, and may hold another entry in its place
		return "unknown", nil
	case n.past.entry(uint64(t.entry.Index)) != asText(*t.entry):
		return "lost", nil
	}
	return "done", s.named(t.err) // the state machine has refused it
}

// outcome returns the answer to a cutover call whose store has returned, or whose caller has left.
func (s *server) outcome(c *call) *CutoverAnswer {
	unknown := &CutoverAnswer{Is: "unknown"}
	switch {
	case c.returned && c.err == nil:
		return &CutoverAnswer{Is: "applied", Index: Some(U64(c.index)), Already: Some(c.entry == nil)}
	case !c.decides && c.entry == nil && c.ended != nil:
		return &CutoverAnswer{Is: "not-appended", Reasons: c.ended.Reasons}
	case !c.returned || errors.Is(c.err, ErrUnknown):
		return unknown
	}
	reasons := s.why(&c.caller)
	if !c.decides && c.entry != nil && !contains(reasons, "cutover-key-stale") {
		return unknown
	}
	return &CutoverAnswer{Is: "not-appended", Reasons: reasons, Detail: c.err.Error()}
}

var errExpired = &Refusal{Reasons: []string{"call-expired"}}

// why returns the reasons of the store's error. The error of a context stands for whatever ended that context.
func (s *server) why(c *caller) []string {
	if !expired(c.err) || c.decides && len(s.reasons(c.err)) > 0 {
		return s.namedFor(c)
	}
	if c.ended != nil {
		return c.ended.Reasons
	}
	return errExpired.Reasons
}

// namedFor returns the reasons of a caller's error. A store need not keep ErrProposalDropped in the one that it returns.
func (s *server) namedFor(c *caller) []string {
	if c.dropped && len(s.reasons(c.err)) == 0 {
		return s.reasons(ErrProposalDropped)
	}
	return s.named(c.err)
}

func expired(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

func contains(list []string, text string) bool {
	for _, element := range list {
		if element == text {
			return true
		}
	}
	return false
}
