//go:build v2

package main

import (
	"github.com/dgraph-io/badger/v2"
	"github.com/dgraph-io/badger/v2/options"
	"github.com/dgraph-io/badger/v2/pb"
)

const name = "badger-v2"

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
	// Without this, v2 refuses to open a value log whose last write is torn.
	o.Truncate = true
	// A transaction may fill 15% of a table, and a snapshot has to fit into one transaction.
	o.MaxTableSize = 256 << 10
	// v2.0.0 has a cache of 1 GiB by default. v2.2007.4 has neither that cache nor this method.
	if cached, ok := any(o).(interface{ WithMaxCacheSize(int64) badger.Options }); ok {
		return cached.WithMaxCacheSize(64 << 10)
	}
	return o
}

func writeStream(writer *badger.StreamWriter, sorted []*keyValue) error {
	return writer.Write(&pb.KVList{Kv: sorted})
}
