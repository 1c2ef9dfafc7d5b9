package cutcheck

import (
	"bytes"
	"regexp"
	"sync"
	"sync/atomic"
	"time"
)

// A goroutine that spins on something that the parked goroutine holds never blocks, and never gets on. So while one is
// parked, a goroutine that keeps using the processor counts as blocked, as in the fair scheduler of CHESS. If it was
// only computing, the next step begins a little early, which a real scheduler could also do.

const (
	looksAtSpin   = 16 // a goroutine spins if so many looks have found it using the processor
	looksEachStep = 4  // so many turns it still gets after each step, which may have freed it
)

// activeSpins is nil unless a goroutine is parked.
var activeSpins atomic.Pointer[spins]

// usesProcessor matches a goroutine that the scheduler has interrupted, or that has called Gosched, and gives its id.
var usesProcessor = regexp.MustCompile(`^goroutine (\d+) [^\[\n]*\[(runnable|running|preempted)`)

// spins counts, for each goroutine, the looks that have found it using the processor.
type spins struct {
	since time.Time // when the goroutine was parked

	mu    sync.Mutex
	looks map[string]int
}

// isAtWork says whether another goroutine is neither blocked nor spinning. look counts the looks of this step, from 1.
func (g *goroutines) isAtWork(look int) bool {
	spins := activeSpins.Load()
	if spins == nil {
		return g.working() != nil
	}
	// All steps beside a parked goroutine share one patience, for a spin that the looks cannot tell from work.
	isPatient := time.Since(spins.since) < patience
	isAtWork := false
	for _, stack := range bytes.Split(g.dump(), []byte("\n\n"))[1:] {
		if blockedState.Match(stack) || waitsForProcess.Match(stack) {
			continue
		}
		if isSpinning := spins.note(stack); look < looksEachStep || isPatient && !isSpinning {
			isAtWork = true
		}
	}
	// The release may have come during this look.
	return isAtWork || activeSpins.Load() != spins
}

// note counts a look at a goroutine that is not blocked, and says whether it spins.
func (s *spins) note(stack []byte) bool {
	match := usesProcessor.FindSubmatch(stack)
	if match == nil || bytes.Contains(stack, []byte("\nsyscall.")) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.looks[string(match[1])]++
	return s.looks[string(match[1])] > looksAtSpin
}
