// Package old has a language version without generics, which a yield point needs.
package old

import "sync"

var mu sync.Mutex

func Touch() {
	mu.Lock()
	mu.Unlock()
	mu.Lock()
	mu.Unlock()
}
