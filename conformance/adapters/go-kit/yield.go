package cutcheck

import (
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// overlay.go puts a yield point before each synchronization operation of the store, and after each Unlock. During the
// operation preempt, this file names the points that are passed, and parks the goroutine that reaches the chosen one.

// mostPasses limits the points of a loop: only its first passes are preempted.
const mostPasses = 4

var (
	hasYieldPoints bool
	activeParking  atomic.Pointer[parking]
	kitPrefix      = strings.TrimSuffix(runtime.FuncForPC(reflect.ValueOf(clone).Pointer()).Name(), "clone")
)

// DeclareYieldPoints says that the build has yield points. Each rewritten file calls it at the start.
func DeclareYieldPoints() { hasYieldPoints = true }

// Yield is a yield point, and returns its second argument. The overlay calls it; your code need not.
func Yield[T any](site string, value T) T {
	if p := activeParking.Load(); p != nil {
		p.pass(site)
	}
	return value
}

// YieldAfter returns a function that unlocks, and is a yield point then.
func YieldAfter(site string, unlock func()) func() {
	return func() {
		unlock()
		if p := activeParking.Load(); p != nil {
			p.pass(site)
		}
	}
}

// YieldAtSelect is the yield point of a select with several cases. It gets the x of each case <-x.Done().
func YieldAtSelect[T any](site string, cases int, contexts []any, channel T) T {
	if p := activeParking.Load(); p != nil && p.pass(site) {
		for _, candidate := range contexts {
			if ctx, is := candidate.(context.Context); is && ctx.Err() == nil {
				cases--
			}
		}
		p.isRandom.Store(cases > 1)
	}
	return channel
}

// parking watches the yield points during one schedule.
type parking struct {
	target   string // the point at which to park; "": none
	release  chan struct{}
	isParked atomic.Bool // a goroutine has reached the target
	isRandom atomic.Bool // it was released into a select that may have had a choice

	mu     sync.Mutex
	passes map[string]int
	points []string
}

func newParking(target string) *parking {
	return &parking{target: target, release: make(chan struct{}), passes: map[string]int{}}
}

// pass says whether the goroutine was parked. It then returns only after the release.
func (p *parking) pass(site string) bool {
	if p.target != "" && !strings.HasPrefix(p.target, site) {
		return false
	}
	callers, isReporting := callersOfYield()
	if isReporting || p.name(site, callers) != p.target {
		return false
	}
	activeParking.Store(nil)
	activeSpins.Store(&spins{looks: map[string]int{}, since: time.Now()})
	defer activeSpins.Store(nil)
	p.isParked.Store(true)
	<-p.release
	return true
}

// name tells the passes of a site apart: by their callers, and then by a count.
func (p *parking) name(site, callers string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	point := site + callers
	p.passes[point]++
	pass := p.passes[point]
	if pass > 1 {
		point = fmt.Sprintf("%s, pass %d%s", site, pass, callers)
	}
	if p.target == "" && pass <= mostPasses {
		p.points = append(p.points, point)
	}
	return point
}

func (p *parking) passed() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]string{}, p.points...)
}

// callersOfYield lists the callers of the function with the yield point. isReporting says that the kit has called
// State, which production does not.
func callersOfYield() (callers string, isReporting bool) {
	counters := make([]uintptr, 64)
	frames := runtime.CallersFrames(counters[:runtime.Callers(4, counters)])
	callee, more := frames.Next()
	for more {
		var frame runtime.Frame
		frame, more = frames.Next()
		isKit := strings.HasPrefix(frame.Function, kitPrefix)
		if isKit && strings.HasSuffix(callee.Function, ".State") {
			return "", true
		}
		if !isKit && !strings.HasPrefix(frame.Function, "runtime.") {
			callers += fmt.Sprintf(" < %s:%d", filepath.Base(frame.File), frame.Line)
		}
		callee = frame
	}
	return callers, false
}
