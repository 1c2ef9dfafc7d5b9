//go:build go1.25

package main

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.com/store/cutcheck"
)

// leased is correct, and takes writes only when a real timer has fired after its election.
type leased struct {
	*store
	ready atomic.Bool
}

var leasedAdapter = variant(cutcheck.Options{}, func(s *store) cutcheck.Node { return &leased{store: s} })

func (s *leased) OnLeadership(leads bool, _ uint64) {
	s.ready.Store(false)
	if leads {
		time.AfterFunc(2*time.Second, func() { s.ready.Store(true) })
	}
}

func (s *leased) Write(ctx context.Context, key, value string) error {
	if !s.ready.Load() {
		return errors.New("the lease of the last leader may still run")
	}
	return s.store.Write(ctx, key, value)
}

func (s *leased) Tick(ms uint32) error {
	time.Sleep(time.Duration(ms) * time.Millisecond)
	return nil
}

func TestTimers(t *testing.T) {
	adapter := leasedAdapter
	if cutcheck.Serving() {
		synctest.Test(t, func(*testing.T) { cutcheck.Main(adapter) })
	}
	cutcheck.Test(t, adapter)
}

// waitForSleeper would return after a second of real time. Under synctest the wait for the mutex stops the clock.
func waitForSleeper() {
	var lock sync.Mutex
	lock.Lock()
	go awaitLock(&lock)
	time.Sleep(time.Second)
	lock.Unlock()
}

func awaitLock(lock *sync.Mutex) { lock.Lock() }

func TestStoppedClock(t *testing.T) {
	adapter := variant(cutcheck.Options{}, func(s *store) cutcheck.Node { return failing{s, waitForSleeper} })
	synctest.Test(t, func(*testing.T) { cutcheck.Main(adapter) })
}
