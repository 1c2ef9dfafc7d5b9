//go:build tagged

// Package gate has syntax that is easily rewritten wrongly.
package gate

import (
	"context"
	"sync"
	"sync/atomic"
)

type pair struct{ sum int }

func (p *pair) Add(a, b int) { p.sum = a + b }

func two() (int, int) { return 1, 2 }

type finished struct{}

func (finished) Done() chan int { return nil }

type rescue struct{ caught any }

func (r *rescue) Wait() { r.caught = recover() }

func (r *rescue) run() {
	defer r.Wait()
	panic(1)
}

// Sum returns 21.
func Sum() int {
	var p pair
	p.Add(two()) // two results cannot be wrapped

	var count atomic.Int64
	count.Store(1 << count.Load()) // nor can a shifted constant

	var group sync.WaitGroup
	values := make(chan int, 2)
	group.Add(1)
	go func() {
		defer group.Done()
		defer close(values)
		values <- p.sum
		values <- int(count.Load())
	}()
	group.Wait()
	sum := len(values)
	for value := range values {
		sum += value
	}

	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	select {
	case <-(finished{}).Done():
	case _, open := <-ctx.Done():
		if !open {
			sum += 4
		}
	}

	var r rescue
	r.run()
	return sum + r.caught.(int) + constant()
}

func constant() int {
	var values [10]int
	const size = len(values) // a channel has this name too, and no call is a constant
	return size
}

type generic struct{}

func (generic) Store(_, _ int) {}

func twice[T any](value T) (T, T) { return value, value }

// Omitted has an operation whose point would lie on a generic function, which is no value.
func Omitted(g generic) { g.Store(twice(1)) }
