package cutcheck

import (
	"fmt"
	"sync"
	"syscall"
)

// diskErrors answers disk.fail and disk.heal. A store meets the errors in Start.Writing, from any goroutine.
type diskErrors struct {
	mu     sync.Mutex
	left   map[string]map[string]int64 // by node and role, the number of writes that still succeed
	failed map[string]int64            // by node, the number of writes that have failed
}

// fail lets the writes of a role fail, from the one with this number on.
func (d *diskErrors) fail(node, role string, from int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.left == nil {
		d.left = map[string]map[string]int64{}
		d.failed = map[string]int64{}
	}
	if d.left[node] == nil {
		d.left[node] = map[string]int64{}
	}
	d.left[node][role] = from - 1
}

// heal reports how many writes have failed. After a crash, this process has not seen disk.fail, and does not know.
func (d *diskErrors) heal(node string) map[string]int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	reply := map[string]int64{}
	if d.left[node] != nil {
		reply["failed"] = d.failed[node]
	}
	delete(d.left, node)
	delete(d.failed, node)
	return reply
}

func (d *diskErrors) healAll() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left, d.failed = nil, nil
}

// writing counts a write, or returns the error of a full disk.
func (d *diskErrors) writing(node, role string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	left, fails := d.left[node][role]
	if !fails {
		return nil
	}
	if left == 0 {
		d.failed[node]++
		return fmt.Errorf("cutcheck fails the writes of the %s: %w", role, syscall.ENOSPC)
	}
	d.left[node][role]--
	return nil
}
