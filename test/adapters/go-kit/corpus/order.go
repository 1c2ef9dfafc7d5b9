package main

import (
	"fmt"
	"sync"
	"sync/atomic"
)

// The compiler makes the calls of an expression first, and reads its variables afterwards.

type cache struct {
	entries *sync.Map
	queue   chan int
}

func (c *cache) renew() int             { c.entries, c.queue = new(sync.Map), make(chan int, 1); return 1 }
func (c *cache) pair() (key, value any) { return c.renew(), 2 }

func both(key int) (any, any) { return key, 2 }

type flag bool

type recorder struct{}

func (recorder) Store(value flag)  { fmt.Println(value) }
func (recorder) Add(values ...any) { fmt.Printf("%#v\n", values) }

func init() {
	programs["receiver-and-argument"] = func() {
		c := &cache{entries: new(sync.Map)}
		c.entries.Store(c.renew(), 2)
		fmt.Println(c.entries.Load(1))
		c.entries.Store(c.pair())
		fmt.Println(c.entries.Load(1))
		c.entries.Store(both(c.renew()))
		fmt.Println(c.entries.Load(1))
		c.entries.Store(1, func() int { return 2 })
		c.queue <- c.renew()
		fmt.Println(len(c.queue))
	}
	programs["untyped-operands"] = func() {
		var count, wide atomic.Int64
		count.Store(40)
		wide.Store(1 << count.Load())
		recorder{}.Store(wide.Load() == 1<<40)
		var narrow atomic.Uint32
		narrow.Store(uint32(len("abc")) + 1<<count.Load())
		recorder{}.Add(wide.Load(), narrow.Load(), nil, len([2]int{}))
	}
	programs["short-circuit"] = func() {
		var isSet atomic.Bool
		noisy := func() bool { fmt.Println("evaluated"); return true }
		isSet.Store(isSet.Load() && noisy())
		isSet.Store(isSet.Load() || noisy())
		fmt.Println(isSet.Load())
	}
}
