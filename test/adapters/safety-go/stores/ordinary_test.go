package main

import (
	"context"
	"iter"
	"os/exec"
	"runtime"
	"slices"
	"sync"

	"example.com/store/cutcheck"
)

func init() {
	stores["ordinary"] = variant(cutcheck.Options{}, openOrdinary)
	stores["spins"] = variant(cutcheck.Options{}, func(s *store) cutcheck.Node {
		go spin()
		return s
	})
	stores["panics-in-open"] = variant(cutcheck.Options{}, func(*store) cutcheck.Node { panic("no configuration") })
	stores["panics-in-write"] = variant(cutcheck.Options{}, func(s *store) cutcheck.Node {
		return &nilMap{ordinary: &ordinary{store: s}}
	})
}

// ordinary is correct. It has a plugin and an open iterator, runs a command in a call, and panics under its lock.
type ordinary struct {
	*store
	lock sync.Mutex
}

var background sync.Once

func openOrdinary(s *store) cutcheck.Node {
	background.Do(func() {
		plugin := exec.Command("cat")
		input, _ := plugin.StdinPipe()
		go func() {
			defer input.Close()
			_ = plugin.Run()
		}()
		next, _ := iter.Pull(slices.Values([]int{1, 2}))
		next()
	})
	return &ordinary{store: s}
}

func (o *ordinary) EnableEncryption(ctx context.Context) error {
	if err := exec.Command("sleep", "0.05").Run(); err != nil {
		return err
	}
	return o.store.EnableEncryption(ctx)
}

func (o *ordinary) Apply(index uint64, data []byte) error {
	o.lock.Lock()
	if err := o.store.Apply(index, data); err != nil {
		panic(err)
	}
	o.lock.Unlock()
	return nil
}

func (o *ordinary) Idle() { _ = o.Close() }

func (o *ordinary) Close() error {
	o.lock.Lock()
	defer o.lock.Unlock()
	return nil
}

func spin() {
	for {
		runtime.Gosched()
	}
}

type nilMap struct {
	*ordinary
	written map[string]bool
}

func (n *nilMap) Write(_ context.Context, key, _ string) error {
	n.lock.Lock()
	n.written[key] = true
	n.lock.Unlock()
	return nil
}
