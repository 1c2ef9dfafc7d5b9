package main

import (
	"fmt"
	"os"
	"testing"

	"example.com/store/cutcheck"
)

// stores are those of this folder, by the name that $STORE has. Most are variants of the kit's example.
var stores = map[string]cutcheck.Adapter{}

func TestMain(m *testing.M) {
	name := os.Getenv("STORE")
	if name == "" {
		os.Exit(m.Run())
	}
	if store, known := stores[name]; known {
		cutcheck.Main(store)
	}
	fmt.Fprintf(os.Stderr, "STORE: expected the name of a store, got %q\n", name)
	os.Exit(2)
}

// variant is the example, with each node changed by the function.
func variant(options cutcheck.Options, change func(*store) cutcheck.Node) cutcheck.Adapter {
	// Without field names, as a program of a release may have it.
	return cutcheck.NodeAdapter{"variant", true, true, func(start cutcheck.NodeContext) (cutcheck.Node, error) {
		opened, err := open(cutcheck.NodeContext{start.ID, start.Directory, start.MasterKey, start.Raft})
		if err != nil {
			return nil, err
		}
		return change(opened.(*store)), nil
	}}.With(options)
}
