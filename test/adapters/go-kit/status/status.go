package main

import (
	"os"
	"sync"
	"sync/atomic"
)

var keepsStatus = os.Getenv("STATUS") == "on"

var status struct {
	sync.Mutex
	calls atomic.Int64
}

// refreshStatus is bookkeeping: it has many yield points, and no effect on the store.
func refreshStatus() {
	if !keepsStatus {
		return
	}
	status.Lock()
	status.calls.Add(1)
	status.Unlock()
	status.Lock()
	status.calls.Add(1)
	status.Unlock()
	status.Lock()
	status.calls.Add(1)
	status.Unlock()
	status.Lock()
	status.calls.Add(1)
	status.Unlock()
}
