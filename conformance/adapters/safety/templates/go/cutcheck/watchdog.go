package cutcheck

import (
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"time"
)

// The watchdog says on stderr where a request is stuck. The suite decides when the node hangs, and quotes that line.

var (
	// lastRequest counts the requests, and lastReply is the number of the last one that was answered.
	lastRequest, lastReply atomic.Uint64
	watchdogStopped        atomic.Bool
)

// A timer that is set here is outside any bubble of testing/synctest, so it runs in real time.
func init() { watch(0, 0) }

// watched runs the work for one request.
func watched(work func()) {
	if watchdogStopped.Swap(false) {
		watch(0, 0)
	}
	defer lastReply.Store(lastRequest.Add(1))
	work()
}

// watch names a request that it sees twice, unless it has named it before.
func watch(seen, named uint64) {
	time.AfterFunc(patience, func() {
		current := lastRequest.Load()
		if current != seen || current == named || current == lastReply.Load() {
			watch(current, named)
			return
		}
		stacks := allStacks()
		if report := explainHang(stacks); report != "" {
			fmt.Fprintln(os.Stderr, report)
			named = current
		}
		// Without a timer, the runtime can report a deadlock at once. Code in a bubble could not restart this one.
		if named == current && !strings.Contains(strings.Join(stacks, ""), "synctest") {
			watchdogStopped.Store(true)
			return
		}
		watch(current, named)
	})
}

func allStacks() []string {
	for buffer := make([]byte, 1<<16); ; buffer = make([]byte, 2*len(buffer)) {
		if size := runtime.Stack(buffer, true); size < len(buffer) {
			return strings.Split(string(buffer[:size]), "\n\n")
		}
	}
}

// explainHang returns a stack and a last line about it. It returns nothing during quiesce, which has its own report.
func explainHang(stacks []string) string {
	for _, stack := range stacks {
		ofStore, _, responds := strings.Cut(stack, "\n"+kitPrefix+"(*kit).respond(")
		if !responds || strings.Contains(ofStore, kitPrefix+"(*kit).quiesce(") {
			continue
		}
		if !blockedState.MatchString(ofStore) {
			return fmt.Sprintf("%s\nthe store does not return: %s", ofStore, describe(ofStore))
		}
		if strings.Contains(headerOf(ofStore), "(durable)") {
			for _, other := range stacks {
				if cause := stopsClock(other); cause != "" {
					return fmt.Sprintf("%s\nthe store does not return: %s. Under synctest, a goroutine that waits for %s "+
						"stops the clock, so this may be no fault of the store", other, describeWait(other), cause)
				}
			}
		}
		return fmt.Sprintf("%s\nthe store does not return: %s", ofStore, describeWait(ofStore))
	}
	return ""
}

// stopsClock says what a goroutine of a bubble waits for, if synctest does not count it as durably blocked.
func stopsClock(stack string) string {
	header := headerOf(stack)
	switch {
	case !strings.Contains(header, "synctest bubble") || strings.Contains(header, "(durable)"):
		return ""
	case strings.Contains(header, "Mutex."):
		return "a mutex"
	case blockedState.MatchString(stack) || strings.Contains(header, "[syscall"):
		return "something outside its bubble"
	}
	return ""
}

func headerOf(stack string) string {
	header, _, _ := strings.Cut(stack, "\n")
	return strings.TrimSuffix(header, ":")
}

var standardFunction = regexp.MustCompile(`^(internal/|(context|io|net|os|runtime|sync|syscall|time)[./])`)

// describeWait names a blocked goroutine in one line, by the innermost function of the store.
func describeWait(stack string) string {
	lines := strings.Split(stack, "\n")
	for at := 1; at+1 < len(lines); at += 2 {
		if !standardFunction.MatchString(lines[at]) && !strings.HasPrefix(lines[at], kitPrefix) {
			return describe(strings.Join([]string{lines[0], lines[at], lines[at+1]}, "\n"))
		}
	}
	return headerOf(stack)
}
