package cutcheck

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"
)

// patience is how long a goroutine may work before the kit names it. The suite decides when the node hangs.
const patience = time.Second

// realTime also passes under testing/synctest.
func realTime() time.Duration {
	var now syscall.Timeval
	_ = syscall.Gettimeofday(&now)
	return time.Duration(now.Nano())
}

// quiesce returns when all other goroutines are blocked. A call of a client that runs a child process is not.
func (k *kit) quiesce() {
	var begun time.Duration
	for named := false; ; {
		runtime.Gosched()
		stack := k.others.working(".(*kit).")
		switch {
		case stack == nil:
			return
		case begun == 0:
			begun = realTime()
		case !named && realTime()-begun > patience:
			named = true
			fmt.Fprintf(os.Stderr, "%s\nthe store is not idle: %s\n", stack, describe(string(stack)))
		}
	}
}

// describe names a goroutine in one line, by its outermost function.
func describe(stack string) string {
	frames, _, _ := strings.Cut(strings.TrimSpace(stack), "\ncreated by ")
	lines := strings.Split(frames, "\n")
	header := strings.TrimSuffix(lines[0], ":")
	for at := len(lines) - 2; at > 0; at -= 2 {
		if arguments := strings.LastIndex(lines[at], "("); arguments > 0 && !strings.HasPrefix(lines[at], kitPrefix) {
			place, _, _ := strings.Cut(lines[at+1], " +0x")
			return fmt.Sprintf("%s in %s (%s)", header, lines[at][:arguments], place[strings.LastIndex(place, "/")+1:])
		}
	}
	return header
}

// wake queues waiters for settle. The caller holds the mutex.
func (k *kit) wake(err error, waiters ...*waiter) {
	for _, w := range waiters {
		w.err, k.ready = err, append(k.ready, w)
	}
}

// settle returns when all nodes are idle. It wakes one waiter at a time, so that their order is the same in each run.
func (k *kit) settle() {
	for {
		k.quiesce()
		changed := k.awaitIdlers()
		var next *waiter
		k.locked(func() {
			if len(k.ready) > 0 {
				next, k.ready = k.ready[0], k.ready[1:]
			}
		})
		if next != nil {
			close(next.done)
		} else if !changed {
			return
		}
	}
}

// awaitIdlers returns whether a node has proposed or answered meanwhile. That may have woken another.
func (k *kit) awaitIdlers() (changed bool) {
	var before int
	k.locked(func() { before = k.proposals + len(k.answers) })
	for _, id := range k.ids() {
		r := k.nodes[id]
		if idler, ok := r.store.(Idler); ok && !r.hasPanicked() {
			r.guard(idler.Idle)
			k.quiesce()
		}
	}
	k.locked(func() { changed = before != k.proposals+len(k.answers) })
	return changed
}

// unblocking runs methods of a node. If they block, it tells the node's Unblocker.
func (k *kit) unblocking(r *Raft, work func()) {
	unblocker, ok := r.store.(Unblocker)
	if !ok {
		r.guard(work)
		return
	}
	returned, ended := make(chan struct{}), make(chan struct{})
	waits := func() bool {
		select {
		case <-returned:
			return false
		default:
			return true
		}
	}
	k.spawn(r, func() {
		defer close(ended)
		for waits() {
			k.quiesce()
			if !waits() || !unblocker.Unblock() {
				return
			}
		}
	})
	defer func() {
		close(returned)
		<-ended
	}()
	r.guard(work)
}
