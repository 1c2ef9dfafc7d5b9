// Package old has a language version without generics, which a yield point needs.
package old

import "sync/atomic"

var count int32

func Touch() {
	atomic.AddInt32(&count, 1)
	atomic.AddInt32(&count, 1)
}
