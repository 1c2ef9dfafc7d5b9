package cutcheck

import (
	"runtime"
	"time"
)

// A race aims its writes at the moments when the gate closes and opens. Plain load would hide a write that is counted
// too late, since the other writes keep the drain waiting.

const (
	// For at most this long after each event, refused writes are retried.
	probeAfterStart  = 20 * time.Millisecond
	probeAfterAppend = time.Millisecond
	probeAfterApply  = 200 * time.Millisecond
	// After so many retries a writer backs off, since the store may log each refusal.
	eagerRetries = 64
)

// begin starts the cutover and the first write, as far apart as the arguments say.
func (r *race) begin() {
	first := r.args.Writes[0]
	write := func() { r.write(first) }
	r.unsent = append(r.unsent, r.args.Writes[1:]...)
	r.cutovers = int(most(1, uint64(OrZero(r.args.Calls))))
	switch lead := OrZero(r.args.Lead); {
	case r.args.HoldMs != nil:
		r.spawn(write)
		r.server.sleepUntil(patience, func() bool { return len(r.users) > 0 || r.goroutines == 0 })
		r.heldUntil = time.Now().Add(time.Duration(*r.args.HoldMs) * time.Millisecond)
		r.spawn(r.callCutovers)
	case r.args.Lead == nil:
		r.unsent = append(r.unsent, first)
		r.stagger(r.callCutovers, 0, func() { r.probeDuring(probeAfterStart, func() {}) })
	case lead < 0:
		r.stagger(r.callCutovers, -lead, write)
	default:
		r.stagger(write, lead, r.callCutovers)
	}
}

// spawn runs calls of the store in a goroutine that the race waits for.
func (r *race) spawn(run func()) {
	r.server.locked(func() { r.goroutines++ })
	go r.server.recovering(func() error {
		defer r.server.locked(func() { r.goroutines-- })
		run()
		return nil
	})
}

// stagger starts one function, and another some turns later. Go has no turns, so they become a delay that grows
// quickly: 32 µs for 4, and 2 ms for 16. It spins, because a sleep takes about a millisecond.
func (r *race) stagger(first func(), turns int64, second func()) {
	delay := time.Duration(turns*turns*turns) * time.Microsecond / 2
	r.spawn(func() {
		due := time.Now().Add(delay)
		r.spawn(func() {
			for time.Now().Before(due) {
				runtime.Gosched()
			}
			second()
		})
		first()
	})
}

// write proposes a payload once, and says whether the store has acknowledged it.
func (r *race) write(payload Hex) bool {
	if r.newCall(r.ctx, r.args.Source, payload)() != nil {
		return false
	}
	r.server.locked(func() { r.reply.Acknowledged = append(r.reply.Acknowledged, payload) })
	return true
}

func (r *race) writeTogether(payloads []Hex) {
	start := make(chan struct{})
	for _, payload := range payloads {
		payload := payload
		r.spawn(func() {
			<-start
			r.write(payload)
		})
	}
	close(start)
}

func (r *race) callCutovers() {
	for more := OrZero(r.args.Calls) - 1; more > 0; more-- {
		r.spawn(r.callCutover)
	}
	r.callCutover()
}

// callCutover follows a success with a write in the same goroutine, ahead of any work that the call has left behind.
func (r *race) callCutover() {
	err := r.newCall(r.ctx, cutoverCall, nil)()
	var next Hex
	r.server.locked(func() {
		r.cutovers--
		r.reply.Succeeded = r.reply.Succeeded || err == nil
		if err == nil && len(r.unsent) > 0 {
			next, r.unsent = r.unsent[0], r.unsent[1:]
		}
	})
	if next != nil {
		r.write(next)
	}
}

// probeDuring retries the unsent writes during a step, and then until the cutover proposes or returns, or the limit is
// over. They cannot retry all the time, because the store would never be idle.
func (r *race) probeDuring(limit time.Duration, step func()) {
	var payloads []Hex
	r.server.locked(func() {
		if len(r.unsent) > 0 { // one is left for callCutover
			payloads, r.unsent = r.unsent[1:], r.unsent[:1:1]
		}
	})
	r.probing.Store(true)
	defer r.probing.Store(false)
	// Half of them begin after the step, when the others may have backed off already.
	half := len(payloads) / 2
	r.startRetrying(payloads[:half])
	runtime.Gosched()
	step()
	r.startRetrying(payloads[half:])
	r.server.sleepUntil(limit, func() bool { return r.cutovers == 0 || r.admins.first() != nil })
}

func (r *race) startRetrying(payloads []Hex) {
	for _, payload := range payloads {
		payload := payload
		r.spawn(func() { r.retry(payload) })
	}
}

func (r *race) retry(payload Hex) {
	for retries := 0; !r.write(payload); retries++ {
		switch {
		case !r.probing.Load():
			r.server.locked(func() { r.unsent = append(r.unsent, payload) })
			return
		case retries < eagerRetries:
			runtime.Gosched()
		default:
			time.Sleep(time.Duration(retries-eagerRetries) * 10 * time.Microsecond)
		}
	}
}
