package cutcheck

import "context"

// A schedule ends with two probes, a cutover call and a write, since what a race has broken may show only in the next
// calls. A probe has no rival, so it must not expire (6E-2/liveness).

// probeLeader needs a leader that is at rest.
func (t *trial) probeLeader() {
	source := cutoverCall
	if t.has(PreemptEventEnable) {
		source = enableCall
	}
	isAtRest, err := t.probe(source, nil)
	if !t.server.isExpiry(err) {
		t.cutoverError = err
	}
	if !isAtRest {
		return
	}
	isAtRest, err = t.probe(CallerClientWrite, t.args.LastWrite)
	// A new term or a new key may need a registration first.
	if isAtRest && contains(t.server.reasons(err), "writer-not-registered") {
		t.forgetLastCall()
		if isAtRest, _ = t.probe(CallerRegistration, nil); isAtRest {
			_, _ = t.probe(CallerClientWrite, t.args.LastWrite)
		}
	}
}

// probe runs a call to its end. It repeats a call that expires once, since load can end a deadline on the real clock.
func (t *trial) probe(source Caller, payload Hex) (isAtRest bool, err error) {
	isAtRest, err = t.attempt(source, payload, false)
	if isAtRest && t.server.isExpiry(err) {
		t.forgetLastCall()
		return t.attempt(source, payload, true)
	}
	return isAtRest, err
}

// attempt returns whether the store is at rest again, and the error of the call.
func (t *trial) attempt(source Caller, payload Hex, isRepeat bool) (isAtRest bool, err error) {
	call := t.newCall(context.Background(), source, payload)
	var r *racer
	t.server.locked(func() {
		r = t.calls[len(t.calls)-1]
		r.isRepeat = isRepeat
	})
	go t.server.recovering(call)
	t.settle()
	isAtRest = t.finish()
	t.server.locked(func() { err = r.err })
	return isAtRest, err
}

// forgetLastCall leaves a call out of the reply, which then has only its next attempt.
func (t *trial) forgetLastCall() {
	t.server.locked(func() { t.calls = t.calls[:len(t.calls)-1] })
}
