// This adapter runs the storage transformers of the Kubernetes API server in a small Raft store.
// Each generation is one list of providers, as in an EncryptionConfiguration.
package main

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"example.com/kubernetes/cutcheck"
)

var (
	cipherName = flag.String("provider", "aesgcm", "the provider of the keys k1 and k2: aesgcm, aescbc or secretbox")
	skipSecond = flag.Bool("skip-second-generation", false, "plant a mistake: encrypt with k1 before all nodes have it")
)

// rollout enables encryption with k1, and then rotates to k2. The first provider of a list writes, and all of them
// read. Every node must be able to read with a key before any node writes with it, so each key takes two generations.
var rollout = [][]string{
	{identityName},
	{identityName, "k1"},
	{"k1", identityName},
	{"k1", "k2", identityName},
	{"k2", "k1", identityName},
}

func generation(providers []string) cutcheck.Generation {
	return cutcheck.Generation{
		Name:     "[" + strings.Join(providers, ", ") + "]",
		Encrypts: providers[0] != identityName,
		Open: func(node cutcheck.NodeContext) (cutcheck.Node, error) {
			transformer, err := newTransformer(*cipherName, providers, node.MasterKey)
			if err != nil {
				return nil, err
			}
			return newStore(node.Raft, transformer), nil
		},
	}
}

func main() {
	flag.Parse()
	if ciphers[*cipherName] == nil {
		fmt.Fprintf(os.Stderr, "-provider: expected aesgcm, aescbc or secretbox, got %q\n", *cipherName)
		os.Exit(2)
	}
	var generations []cutcheck.Generation
	for _, providers := range rollout {
		generations = append(generations, generation(providers))
	}
	if *skipSecond {
		generations = slices.Delete(generations, 1, 2)
	}
	newest := len(generations) - 1
	adapter := cutcheck.NodeAdapter{
		Name:                 "kubernetes-" + *cipherName,
		ProposalsOutliveTerm: true,
		EncryptsState:        true,
		Open:                 generations[newest].Open,
	}
	cutcheck.Main(adapter.With(cutcheck.Options{
		Encryption:         cutcheck.ByConfiguration,
		EarlierGenerations: generations[:newest],
	}))
}
