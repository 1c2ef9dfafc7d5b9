//go:build v2

package witness

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dgraph-io/badger/v2"
	"github.com/dgraph-io/badger/v2/pb"
)

var open = badger.Open

// defaults are Badger's own options, not the adapter's.
func defaults(directory string) badger.Options {
	return badger.DefaultOptions(directory).WithLogger(nil)
}

// B1: an encrypted database does not open again after a StreamWriter has filled it.
func TestOpenAfterStreamWriter(t *testing.T) {
	// The failing Open ends its process, so this test runs it in a child process.
	if directory := os.Getenv("REOPEN"); directory != "" {
		_, err := badger.Open(defaults(directory).WithEncryptionKey(masterKey))
		must(t, err)
		return
	}
	directory := t.TempDir()
	db, err := badger.Open(defaults(directory).WithEncryptionKey(masterKey))
	must(t, err)
	writer := db.NewStreamWriter()
	must(t, writer.Prepare())
	must(t, writer.Write(&pb.KVList{Kv: []*pb.KV{{Key: []byte("key"), Value: []byte("value"), Version: 1}}}))
	must(t, writer.Flush())
	must(t, db.Close())

	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "REOPEN="+directory)
	output, err := child.CombinedOutput()
	// The parser's message varies, because it reads ciphertext. The place does not.
	if err == nil || !bytes.Contains(output, []byte("(*Table).readIndex")) {
		t.Fatalf("expected Open to fail in the index of a table, got %v: %s", err, output)
	}
}

// B2: Close fails after encryption was enabled on an unencrypted database.
func TestCloseAfterEnablingEncryption(t *testing.T) {
	options := defaults(t.TempDir())
	db, err := badger.Open(options)
	must(t, err)
	must(t, db.Close())

	// This is what `badger rotate` does without an old key.
	registry, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{Dir: options.Dir, ReadOnly: true})
	must(t, err)
	must(t, badger.WriteKeyRegistry(registry, badger.KeyRegistryOptions{Dir: options.Dir, EncryptionKey: masterKey}))

	db, err = badger.Open(options.WithEncryptionKey(masterKey))
	must(t, err)
	expectUnmapError(t, db)
}

// B2 after a crash: a value log whose header was never written counts as unencrypted, too.
func TestCloseAfterEmptyValueLog(t *testing.T) {
	options := defaults(t.TempDir()).WithEncryptionKey(masterKey)
	db, err := badger.Open(options)
	must(t, err)
	must(t, db.Close())
	must(t, os.Truncate(filepath.Join(options.Dir, "000000.vlog"), 0))

	db, err = badger.Open(options.WithTruncate(true))
	must(t, err)
	expectUnmapError(t, db)
}

func expectUnmapError(t *testing.T, db *badger.DB) {
	t.Helper()
	const expected = "Unable to munmap value log"
	if err := db.Close(); err == nil || !strings.Contains(err.Error(), expected) {
		t.Fatalf("expected Close to fail with %q, got %v", expected, err)
	}
}
