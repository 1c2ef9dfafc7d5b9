package cutcheck

import (
	"context"
	"fmt"
	"os"
	"sort"
	"sync"
	"time"
)

// AfterFunc is time.AfterFunc on the suite's clock, which moves only when a scenario lets time pass on this node.
// As there, it "calls f in its own goroutine" (https://pkg.go.dev/time#AfterFunc).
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
// Its error is context.DeadlineExceeded "if the context's deadline passed" (https://pkg.go.dev/context#Context).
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

func (c *suiteClock) hasTimers() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.timers) > 0
}

func (c *suiteClock) isDueWithin(limit time.Duration) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.timers) > 0 && c.timers[0].due-c.now <= limit
}

// advance moves the clock to the next timer, or to the end if that comes first. With skip it moves to the end in any
// case. It returns the timers that are due then.
func (c *suiteClock) advance(end time.Duration, skip bool) (due []*timer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.now = end; !skip && len(c.timers) > 0 && c.timers[0].due < end {
		c.now = c.timers[0].due
	}
	for _, t := range c.timers {
		if t.due <= c.now {
			due = append(due, t)
		}
	}
	return due
}

// mostTimersPerTick keeps a tick of an hour short for a store with a fast ticker.
const mostTimersPerTick = 2000

// fireTimers lets time pass, and fires each timer at its own time, also one that an earlier timer has set. It fires one
// after the other: if the store waited for two of them, Go would choose one at random.
//
// Beyond mostTimersPerTick it coalesces them: the clock skips to the end, and each timer that is due fires once. So
// does a time.Ticker, which will "drop ticks to make up for slow receivers" (https://pkg.go.dev/time#NewTicker).
func (s *server) fireTimers(n *node, passed time.Duration) (fired int) {
	end := n.clock.now + passed
	for skip := false; n.clock.now < end; skip = fired >= mostTimersPerTick {
		if skip {
			fmt.Fprintf(os.Stderr, "cutcheck: %d timers have fired in one tick, so those of its last %v are coalesced\n",
				fired, end-n.clock.now)
		}
		for _, t := range n.clock.advance(end, skip) {
			if n.clock.remove(t) {
				fired++
				go t.fire()
				s.yieldToStore()
			}
		}
	}
	return fired
}

func (s *server) tick(n *node, args TickArgs) (struct{}, error) {
	passed := time.Duration(args.Ms) * time.Millisecond
	if s.fireTimers(n, passed) > 0 {
		s.settle(nil)
	}
	if clock, is := n.store.(Clock); is {
		clock.Tick(passed)
	}
	s.resolve(n)
	return struct{}{}, nil
}
