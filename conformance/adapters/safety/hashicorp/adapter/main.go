// Command adapter runs the store under the profile safety.
package main

import (
	"context"
	"flag"

	"example.com/store"
	"example.com/store/cutcheck"
	"example.com/store/glue"
)

func main() {
	stateFile := flag.Bool("state-file", false, "keep the state in a file")
	flag.Parse()
	adapter := glue.Adapter("hashicorp-store", open)
	adapter.EncryptsState = true
	if *stateFile {
		adapter.Open = openDurable
		adapter.Syncs = true
	}
	cutcheck.Main(adapter)
}

type node struct {
	*glue.Node
	store store.Store
}

func open(start cutcheck.NodeContext) (cutcheck.Node, error) {
	fsm, err := store.NewFSM(start.MasterKey)
	library := glue.NewRaft(start)
	return node{library.Node(fsm), store.Store{FSM: fsm, Raft: library}}, err
}

func (n node) Write(_ context.Context, key, value string) error { return n.store.Put(key, value) }
func (n node) EnableEncryption(context.Context) error           { return n.store.EnableEncryption() }
func (n node) RotateKey(context.Context) error                  { return n.store.RotateKey() }

func (n node) Read(key string) (string, bool, error) {
	value, found := n.store.FSM.Get(key)
	return value, found, nil
}

// durableNode also tells the kit which index it has recovered from its state file.
type durableNode struct {
	node
	durable *store.DurableFSM
}

func (n durableNode) Applied() uint64 { return n.durable.Applied() }

func openDurable(start cutcheck.NodeContext) (cutcheck.Node, error) {
	fsm, err := store.NewFSM(start.MasterKey)
	if err != nil {
		return nil, err
	}
	durable, err := store.OpenDurableFSM(fsm, start.Directory)
	if err != nil {
		return nil, err
	}
	library := glue.NewRaft(start)
	return durableNode{node{library.Node(durable), store.Store{FSM: fsm, Raft: library}}, durable}, nil
}
