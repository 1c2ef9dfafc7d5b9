package main

import (
	"context"
	"sync/atomic"
)

// gate counts a write first, and takes that back if it is closed.
type gate struct {
	closed atomic.Bool
	count  atomic.Int64
	idle   chan struct{}
}

func newGate() *gate { return &gate{idle: make(chan struct{}, 1)} }

func (g *gate) enter() bool {
	g.count.Add(1)
	if g.closed.Load() {
		g.leave()
		return false
	}
	return true
}

func (g *gate) leave() {
	if g.count.Add(-1) == 0 {
		select {
		case g.idle <- struct{}{}:
		default:
		}
	}
}

func (g *gate) set(closed bool) { g.closed.Store(closed) }

func (g *gate) drain(ctx context.Context) {
	for g.count.Load() != 0 {
		select {
		case <-g.idle:
		case <-ctx.Done():
			return
		}
	}
}
