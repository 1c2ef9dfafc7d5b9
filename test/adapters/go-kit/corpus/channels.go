package main

import (
	"context"
	"fmt"
	"sync"
	"time"
)

type (
	ring struct{ slots [4]int }
	pool struct{ slots chan int }
)

// lifetime has a method Done, and must not be copied.
type lifetime struct {
	mu    sync.Mutex
	tasks int
	done  chan struct{}
}

func (l *lifetime) Done() <-chan struct{} { return l.done }

// scope is a context that must not be copied.
type scope struct {
	context.Context
	tasks int
}

func (s *scope) Done() <-chan struct{} { return nil }

type server struct {
	life  lifetime
	scope scope
	ctx   context.Context
}

func drain[C ~chan E, E any](values C) (all []E) {
	for len(values) > 0 {
		all = append(all, <-values)
	}
	return all
}

func init() {
	programs["array-named-like-a-channel"] = func() {
		var none *ring
		const size = len(none.slots)
		fmt.Println(size, len(none.slots), len(pool{}.slots))
		for at := range none.slots {
			fmt.Println(at)
		}
	}
	programs["struct-in-a-select"] = func() {
		s := &server{}
		go func() { s.life.mu.Lock(); s.life.tasks++; s.scope.tasks++; s.life.mu.Unlock() }()
		time.Sleep(50 * time.Millisecond) // a sleep orders nothing for the race detector
		select {
		case <-s.life.Done():
		case <-s.scope.Done():
		default:
			fmt.Println("default")
		}
	}
	programs["context-made-by-an-earlier-case"] = func() {
		var s *server
		start := func() chan int { s = &server{ctx: context.Background()}; return nil }
		select {
		case <-start():
		case <-s.ctx.Done():
		default:
			fmt.Println("default")
		}
	}
	programs["receives-within-a-case"] = func() {
		keys, values, nested := make(chan int, 1), make(chan int, 2), make(chan chan int, 1)
		keys <- 1
		values <- 2
		values <- 3
		nested <- values
		found := map[int]int{}
		select {
		case found[<-keys] = <-values:
		}
		select {
		case value, isOpen := (<-<-nested):
			fmt.Println(found, value, isOpen)
		}
	}
	programs["range-and-generics"] = func() {
		values := make(chan int, 3)
		for value := range 3 {
			values <- value
		}
		fmt.Println(drain(values))
		values <- 4
		close(values)
	outer:
		for value := range values {
			fmt.Println(value)
			continue outer
		}
	}
	programs["shadowed-builtins"] = func() {
		len := func(chan int) string { return "len" }
		close := func(text string) { fmt.Println(text) }
		close(len(nil))
	}
}
