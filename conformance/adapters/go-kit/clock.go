package cutcheck

import (
	"context"
	"sort"
	"sync"
	"time"
)

// AfterFunc is time.AfterFunc on the suite's clock, which moves only when a scenario lets time pass on this node.
func (start Start) AfterFunc(delay time.Duration, fire func()) (stop func()) {
	if delay <= 0 {
		go fire()
		return func() {}
	}
	clock := &start.Raft.node.clock
	t := clock.add(delay, fire)
	return func() { clock.remove(t) }
}

// Timeout is context.WithTimeout on the suite's clock. The context's Deadline does not show this limit.
func (start Start) Timeout(parent context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit <= 0 || parent.Err() != nil {
		return context.WithTimeout(parent, 0)
	}
	expiring := &expiringContext{Context: parent, done: make(chan struct{})}
	// context.Cause works only on a context of the standard library.
	ctx, cancel := context.WithCancel(expiring)
	expired := make(chan struct{})
	stop := start.AfterFunc(limit, func() { close(expired) })
	go func() {
		defer stop()
		select {
		case <-expired:
			expiring.end(context.DeadlineExceeded)
		case <-parent.Done():
			expiring.end(parent.Err())
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// expiringContext can end with any error. Those of the standard library need the real clock for DeadlineExceeded.
type expiringContext struct {
	context.Context
	done chan struct{}
	err  error
}

func (e *expiringContext) end(err error) {
	e.err = err
	close(e.done)
}

func (e *expiringContext) Done() <-chan struct{} { return e.done }

func (e *expiringContext) Err() error {
	select {
	case <-e.done:
		return e.err
	default:
		return nil
	}
}

// suiteClock has the timers of a node, the earliest first.
type suiteClock struct {
	mu     sync.Mutex
	now    time.Duration
	timers []*timer
}

type timer struct {
	due  time.Duration
	fire func()
}

func (c *suiteClock) add(delay time.Duration, fire func()) *timer {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := &timer{due: c.now + delay, fire: fire}
	if t.due < c.now { // an overflow: it is never due
		return t
	}
	c.timers = append(c.timers, t)
	sort.SliceStable(c.timers, func(i, j int) bool { return c.timers[i].due < c.timers[j].due })
	return t
}

// remove says whether the timer was still set.
func (c *suiteClock) remove(t *timer) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for at, other := range c.timers {
		if other == t {
			c.timers = append(c.timers[:at], c.timers[at+1:]...)
			return true
		}
	}
	return false
}

func (c *suiteClock) advance(passed time.Duration) (due []*timer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now += passed
	for _, t := range c.timers {
		if t.due <= c.now {
			due = append(due, t)
		}
	}
	return due
}

// tick fires one timer after the other: if the store waited for two of them, Go would choose one at random.
func (s *server) tick(n *node, args TickArgs) (struct{}, error) {
	passed := time.Duration(args.Ms) * time.Millisecond
	for _, t := range n.clock.advance(passed) {
		if n.clock.remove(t) {
			go t.fire()
			s.settle(nil)
		}
	}
	if clock, is := n.store.(Clock); is {
		clock.Tick(passed)
	}
	s.resolve(n)
	return struct{}{}, nil
}
