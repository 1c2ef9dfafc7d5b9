package main

import (
	"errors"
	"log"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"example.com/store/cutcheck"
)

func init() {
	for name, fail := range map[string]func(){
		"deadlocks": lockTwice,
		"exits":     func() { log.Fatalf("the index is damaged\n%s", debug.Stack()) },
		"panics-with-entry": func() {
			panic(&logEntry{&sync.Mutex{}, map[string]any{"error": errors.New("no such key")}, "cannot decrypt"})
		},
		"panics-with-struct": func() { panic(struct{ Index int }{7}) },
		"sleeps":             func() { time.Sleep(time.Hour) },
	} {
		fail := fail
		stores[name] = variant(cutcheck.Options{}, func(s *store) cutcheck.Node { return failing{s, fail} })
	}
	stores["digests"] = variant(cutcheck.Options{}, func(s *store) cutcheck.Node { return digesting{s} })
}

// logEntry has the shape of logrus.Entry.
type logEntry struct {
	Logger  *sync.Mutex
	Data    map[string]any
	Message string
}

// failing fails when it is elected.
type failing struct {
	*store
	fail func()
}

func (f failing) OnLeadership(bool, uint64) { f.fail() }

func lockTwice() {
	var lock sync.Mutex
	lock.Lock()
	lock.Lock()
}

// digesting answers as $DIGEST says.
type digesting struct{ *store }

func (digesting) Digest() (string, bool, error) {
	switch os.Getenv("DIGEST") {
	case "error":
		return "", false, errors.New("the keyring is closed")
	case "bytes":
		return "\xff", true, nil
	}
	return "ignored", false, nil
}
