package cutcheck

import (
	"fmt"
	"sync"
	"syscall"
)

// diskErrors answers disk.fail and disk.heal. A store meets the errors in Start.Writing, from any goroutine.
type diskErrors struct {
	mu   sync.Mutex
	left map[string]map[string]int64 // by node and role, the number of writes that still succeed
}

// fail lets the writes of a role fail, from the one with this number on.
func (d *diskErrors) fail(node, role string, from int64) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.left == nil {
		d.left = map[string]map[string]int64{}
	}
	if d.left[node] == nil {
		d.left[node] = map[string]int64{}
	}
	d.left[node][role] = from - 1
}

func (d *diskErrors) heal(node string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.left, node)
}

func (d *diskErrors) healAll() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left = nil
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
		return fmt.Errorf("cutcheck fails the writes of the %s: %w", role, syscall.ENOSPC)
	}
	d.left[node][role]--
	return nil
}
