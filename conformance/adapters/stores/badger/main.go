// This adapter runs Badger, with encryption at rest, as the log and the state machine of a Raft node.
// It builds with Badger v4, or with v2 under the build tag v2.
package main

import (
	"crypto/sha256"
	"flag"

	"example.com/badger/cutcheck"
)

var (
	fromPlaintext = flag.Bool("from-plaintext", false, "upgrade from an unencrypted database, not from an old master key")
	streamWriter  = flag.Bool("stream-writer", false, "install snapshots with a StreamWriter, not in a transaction")
)

// A keySource derives the master key of one generation from the key that the suite gives a node.
type keySource func(suiteKey []byte) []byte

func noKey([]byte) []byte { return nil }

func oldKey(suiteKey []byte) []byte {
	sum := sha256.Sum256(suiteKey)
	return sum[:]
}

func newKey(suiteKey []byte) []byte { return suiteKey }

// opener starts a node with the current key. Its directory may still be under the previous one.
func opener(current, previous keySource) func(cutcheck.NodeContext) (cutcheck.Node, error) {
	return func(node cutcheck.NodeContext) (cutcheck.Node, error) {
		db, err := openOrRotate(node.Directory, current(node.MasterKey), previous(node.MasterKey))
		if err != nil {
			return nil, err
		}
		return newStore(node.Raft, db)
	}
}

func main() {
	flag.Parse()
	encryption, earlierName, earlierKey := cutcheck.Always, "old master key", oldKey
	if *fromPlaintext {
		encryption, earlierName, earlierKey = cutcheck.ByConfiguration, "no key", noKey
	}
	adapter := cutcheck.NodeAdapter{
		Name:                 name,
		ProposalsOutliveTerm: true,
		EncryptsState:        true,
		Open:                 opener(newKey, earlierKey),
	}
	cutcheck.Main(adapter.With(cutcheck.Options{
		Encryption:         encryption,
		EncryptsBelowRaft:  true,
		EarlierGenerations: []cutcheck.Generation{{Name: earlierName, Open: opener(earlierKey, earlierKey)}},
		Syncs:              true,
	}))
}
