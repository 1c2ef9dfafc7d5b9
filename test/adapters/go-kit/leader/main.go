package main

import (
	"fmt"

	"cutcheck/test/cutcheck"
)

func main() {
	cutcheck.Main(cutcheck.Adapter{
		Name: "go-kit-store", Version: "1", Open: talking, Leads: true, OwnFormat: own,
		InMemory: inMemory, StateEncrypted: inMemory,
		Declare: func(hello *cutcheck.HelloReply) {
			hello.Caps = []string{"disk.dir", "crash.points"}
			hello.Files = map[string]string{"log": "log"}
			hello.CrashPoints = []string{"log.written", "log.renamed", "state.written", "state.renamed"}
			if inMemory {
				hello.Exits = exits
			}
		},
	})
}

// talking opens a store that prints what it does, as many do. It must not disturb the protocol.
func talking(start cutcheck.Start) (cutcheck.Store, error) {
	fmt.Println("opening", start.Node)
	return open(start)
}
