package main

import (
	"context"
	"sync"
)

// gate has a slot for each write in flight, and a channel that is closed while it is.
type gate struct {
	mu      sync.Mutex
	closing chan struct{}
	slots   chan struct{}
	idle    chan struct{}
}

func newGate() *gate {
	return &gate{closing: make(chan struct{}), slots: make(chan struct{}, 1024), idle: make(chan struct{}, 1)}
}

func (g *gate) isClosed() (closing chan struct{}, closed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	select {
	case <-g.closing:
		return g.closing, true
	default:
		return g.closing, false
	}
}

func (g *gate) enter() bool {
	closing, closed := g.isClosed()
	if closed {
		return false
	}
	select {
	case <-closing:
		return false
	case g.slots <- struct{}{}:
	}
	if _, closed = g.isClosed(); closed { // both cases may have been ready
		g.leave()
	}
	return !closed
}

func (g *gate) leave() {
	<-g.slots
	select {
	case g.idle <- struct{}{}:
	default:
	}
}

func (g *gate) set(closed bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if closed {
		close(g.closing)
	} else {
		g.closing = make(chan struct{})
	}
}

func (g *gate) drain(ctx context.Context) {
	for len(g.slots) != 0 {
		select {
		case <-g.idle:
		case <-ctx.Done():
			return
		}
	}
}
