package cutcheck

import (
	"context"
	"fmt"
)

type callerKey struct{}

// caller is a call of the store, in a goroutine of its own.
type caller struct {
	progress
	name  string
	leave context.CancelFunc

	// In a race, each proposal of a call gets a caller of its own. enqueue makes it, under server.busy.
	enqueue func() *caller
	racer   *racer

	source    Caller // of a ticket
	isQueued  bool   // it waited behind another proposal when the suite got its ticket
	isKeyCall bool   // it is the caller of a keyCall

	decides bool     // the store's error says what became of the entry
	ended   *Refusal // why the kit has ended the call; nil: it has not
	dropped bool     // Raft has dropped a proposal of it

	entry *LogEntry // as it was appended, in the layout of the suite; written under server.busy
	state string    // of a ticket, once it has ended; "": it has not
	why   []string
}

// progress is what the store's goroutines change. Read it under server.busy, or through progressOf.
type progress struct {
	proposal *proposal    // it waits in Raft.Propose
	stop     CutoverPhase // where a cutover has paused; "": it has not
	returned bool
	err      error
}

func (s *server) progressOf(c *caller) progress {
	s.busy.Lock()
	defer s.busy.Unlock()
	return c.progress
}

// call runs a function of the store, and waits until it proposes, pauses, returns, or waits for something else.
func (s *server) call(c *caller, run func(context.Context) error) {
	ctx, leave := context.WithCancel(context.WithValue(context.Background(), callerKey{}, c))
	c.leave = leave
	go func() {
		err := s.recovering(func() error { return run(ctx) })
		s.busy.Lock()
		defer s.busy.Unlock()
		c.returned, c.err = true, err
		if !c.decides {
			c.proposal = nil
		}
	}()
	s.settle(func() bool { return c.proposal != nil || c.returned || c.stop != "" })
}

// recovering runs a function of the store. A panic becomes its error, and makes the next reply a fault.
func (s *server) recovering(run func() error) (err error) {
	defer func() {
		if broken := recover(); broken != nil {
			err = fmt.Errorf("panic: %v", broken)
			s.fail(panicFault(broken))
		}
	}()
	return run()
}
