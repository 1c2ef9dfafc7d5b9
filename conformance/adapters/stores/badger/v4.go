//go:build !v2

package main

import (
	"github.com/dgraph-io/badger/v4"
	"github.com/dgraph-io/badger/v4/options"
	"github.com/dgraph-io/badger/v4/pb"
	"github.com/dgraph-io/ristretto/v2/z"
)

const name = "badger-v4"

// The other files use Badger through these names, so that they build with either major version.
type (
	database           = badger.DB
	transaction        = badger.Txn
	iteratorOptions    = badger.IteratorOptions
	keyRegistryOptions = badger.KeyRegistryOptions
	keyValue           = pb.KV
)

var (
	openDatabase     = badger.Open
	openKeyRegistry  = badger.OpenKeyRegistry
	writeKeyRegistry = badger.WriteKeyRegistry
	errKeyMismatch   = badger.ErrEncryptionKeyMismatch
	errKeyNotFound   = badger.ErrKeyNotFound
	noCompression    = options.None
)

// versionOptions keeps files and caches small, since a run opens thousands of databases.
func versionOptions(directory string) badger.Options {
	o := badger.DefaultOptions(directory)
	// A transaction may fill 15% of a memtable, and a snapshot has to fit into one transaction.
	o.MemTableSize = 256 << 10
	o.BaseTableSize = 64 << 10
	// Encryption needs both caches.
	o.BlockCacheSize = 64 << 10
	o.IndexCacheSize = 64 << 10
	return o
}

func writeStream(writer *badger.StreamWriter, sorted []*keyValue) error {
	buffer := z.NewBuffer(4<<10, "snapshot")
	defer buffer.Release()
	for _, pair := range sorted {
		badger.KVToBuffer(pair, buffer)
	}
	return writer.Write(buffer)
}
