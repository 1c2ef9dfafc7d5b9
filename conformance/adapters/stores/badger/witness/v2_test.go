//go:build v2

package witness

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/dgraph-io/badger/v2"
	"github.com/dgraph-io/badger/v2/pb"
)

type (
	database    = badger.DB
	transaction = badger.Txn
	options     = badger.Options
)

var open = badger.Open

const unmapError = "Unable to munmap value log"

// defaults are Badger's own options, not the adapter's.
func defaults(directory string) options {
	return badger.DefaultOptions(directory).WithLogger(nil)
}

// B1: an encrypted database does not open again after a StreamWriter has filled it.
func TestOpenAfterStreamWriter(t *testing.T) {
	// The failing Open ends its process, so this test runs it in a child process.
	if directory := os.Getenv("REOPEN"); directory != "" {
		_, err := open(defaults(directory).WithEncryptionKey(masterKey))
		must(t, err)
		return
	}
	directory := t.TempDir()
	db, err := open(defaults(directory).WithEncryptionKey(masterKey))
	must(t, err)
	writer := db.NewStreamWriter()
	must(t, writer.Prepare())
	must(t, writer.Write(&pb.KVList{Kv: []*pb.KV{{Key: key, Value: []byte("value"), Version: 1}}}))
	must(t, writer.Flush())
	must(t, db.Close())

	for range 2 {
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "REOPEN="+directory)
		output, err := child.CombinedOutput()
		// The parser's message varies, because it reads ciphertext. The place does not.
		if err == nil || !bytes.Contains(output, []byte("(*Table).readIndex")) {
			t.Fatalf("expected Open to fail in the index of a table, got %v: %s", err, output)
		}
	}
}

// B2: after encryption is enabled on an unencrypted database, an old value cannot be read, and Close fails.
// The next Open finds the data.
func TestCloseAfterEnablingEncryption(t *testing.T) {
	o := defaults(t.TempDir())
	create(t, o)

	// This is what `badger rotate` does without an old key.
	registry, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{Dir: o.Dir, ReadOnly: true})
	must(t, err)
	must(t, badger.WriteKeyRegistry(registry, badger.KeyRegistryOptions{Dir: o.Dir, EncryptionKey: masterKey}))

	o = o.WithEncryptionKey(masterKey)
	db, err := open(o)
	must(t, err)
	_, err = read(db)
	expectError(t, err, "End of mapped region")
	expectError(t, db.Close(), unmapError)
	expectIntact(t, o)
}

// B2 after a crash: a value log whose header was never written counts as unencrypted, too. Here the next Close
// also fails.
func TestCloseAfterEmptyValueLog(t *testing.T) {
	o := defaults(t.TempDir()).WithEncryptionKey(masterKey).WithTruncate(true)
	db, err := open(o)
	must(t, err)
	must(t, db.Close())
	must(t, os.Truncate(filepath.Join(o.Dir, "000000.vlog"), 0))

	for range 2 {
		db, err = open(o)
		must(t, err)
		expectError(t, db.Close(), unmapError)
	}
}
