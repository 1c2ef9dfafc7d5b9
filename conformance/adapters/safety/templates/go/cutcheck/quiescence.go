package cutcheck

import (
	"bytes"
	"regexp"
	"runtime"
)

// blocked matches a goroutine that only another goroutine, a timer or the outside can wake. A bare semacquire does
// not count: the runtime uses it too, to start a collection. Unknown states count as work.
var blocked = regexp.MustCompile(`^goroutine \d+ [^\[\n]*\[(chan |select|sync\.|sleep|IO wait|finalizer wait|` +
	`semacquire.*\nsync\.|syscall.*\nos/signal\.)`)

// quiesce returns when all other goroutines are blocked. runtime.Stack stops the world, so one dump is a consistent
// view, however loaded the machine is.
func (k *kit) quiesce() {
	for working := true; working; {
		runtime.Gosched()
		size := runtime.Stack(k.dump, true)
		if size == len(k.dump) {
			k.dump = make([]byte, 2*size+4096)
			continue
		}
		working = false
		for _, goroutine := range bytes.Split(k.dump[:size], []byte("\n\n"))[1:] {
			working = working || !blocked.Match(goroutine)
		}
	}
}

// wake queues waiters for settle. The caller holds the mutex.
func (k *kit) wake(err error, waiters ...*waiter) {
	for _, w := range waiters {
		w.err, k.ready = err, append(k.ready, w)
	}
}

// settle returns when all nodes are idle. It wakes one waiter at a time, so that their order is the same in each run.
func (k *kit) settle() {
	for before, now := -1, 0; before != now; {
		k.quiesce()
		idlers := false
		for _, id := range k.ids() {
			if idler, ok := k.nodes[id].store.(Idler); ok {
				idlers = true
				idler.Idle()
				k.quiesce()
			}
		}
		k.locked(func() {
			if before, now = now, k.tickets+len(k.answers)+1; len(k.ready) > 0 {
				close(k.ready[0].done)
				k.ready, before, now = k.ready[1:], -1, 0
			} else if !idlers {
				before = now
			}
		})
	}
}
