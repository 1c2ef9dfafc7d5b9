package main

import (
	"errors"
	"fmt"
	"sync"
)

type guarded struct {
	sync.RWMutex
	value int
}

func (g *guarded) read() (value int) {
	g.RLock()
	defer g.RUnlock()
	defer func() { value++ }()
	return g.value
}

func (g *guarded) hold() func() { g.Lock(); return g.Unlock }

// rescuer recovers, which only a function that is deferred directly can do.
type rescuer struct{}

func (rescuer) Unlock() { fmt.Println("recovered:", recover()) }

type fileLock struct{}

func (fileLock) Unlock() error { return errors.New("not locked") }

type keyedLock struct{}

func (keyedLock) Unlock(key string) { fmt.Println("unlocked", key) }

type hooks struct{ Unlock func() }

func init() {
	programs["unlock-in-each-position"] = func() {
		g := &guarded{}
		g.Lock()
		if g.Unlock(); g.TryLock() {
			g.value++
		}
		for ; g.value < 3; g.Unlock() {
			g.TryLock()
			g.value++
		}
		g.hold()()
		g.Lock()
		(*sync.RWMutex).Unlock(&g.RWMutex)
		g.Lock()
		go g.Unlock()
		fmt.Println(g.read())
	}
	programs["other-unlocks"] = func() {
		fmt.Println(fileLock{}.Unlock())
		keyedLock{}.Unlock("key")
		var h hooks
		h.Unlock = func() { fmt.Println("field") }
		h.Unlock()
		try(func() {
			defer rescuer{}.Unlock()
			panic("boom")
		})
		try(func() {
			var none sync.Locker
			none.Unlock()
		})
	}
	programs["shared-counter"] = func() {
		var group sync.WaitGroup
		g := &guarded{}
		for range 8 {
			group.Add(1)
			go func() {
				defer group.Done()
				defer g.hold()()
				g.value++
			}()
		}
		group.Wait()
		fmt.Println(g.read())
	}
}
