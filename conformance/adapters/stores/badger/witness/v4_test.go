//go:build !v2

package witness

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/dgraph-io/badger/v4"
)

type (
	database    = badger.DB
	transaction = badger.Txn
	options     = badger.Options
)

var open = badger.Open

// encrypted has Badger's own options, with the cache that encryption needs, and with smaller value logs.
func encrypted(directory string) options {
	return badger.DefaultOptions(directory).WithLogger(nil).WithValueLogFileSize(1 << 20).
		WithEncryptionKey(masterKey).WithIndexCacheSize(1 << 20)
}

// B3: the process dies after it has created a memtable file or a value log, and before it has extended that file.
// The test makes the empty file by hand. One Open fails, and the next one finds the data.
func TestEmptyLogFile(t *testing.T) {
	for _, name := range []string{"00001.mem", "000002.vlog"} {
		for kind, secret := range map[string][]byte{"encrypted": masterKey, "unencrypted": nil} {
			t.Run(kind+"/"+name, func(t *testing.T) {
				o := encrypted(t.TempDir()).WithEncryptionKey(secret)
				create(t, o)
				must(t, os.WriteFile(filepath.Join(o.Dir, name), nil, 0o600))
				_, err := open(o)
				expectError(t, err, "Create a new file")
				expectIntact(t, o)
			})
		}
	}
}

// B4: the key registry cannot grow beyond its first block, and Badger's own write of a data key is cut there.
// A limit on the size of files stands in for the full disk, which a test cannot mount. Both cause a short write.
func TestPartialKeyRecord(t *testing.T) {
	const blockSize, keysInBlock = 4096, 59
	o := encrypted(t.TempDir())
	create(t, o)
	path := filepath.Join(o.Dir, badger.KeyRegistryFileName)

	keys, complete := addKeysUntilFull(t, o.Dir, blockSize)
	if size := sizeOf(t, path); keys != keysInBlock || size != blockSize || complete == size {
		t.Fatalf("expected %d keys and a part of the next, got %d keys in %d of %d bytes",
			keysInBlock, keys, complete, size)
	}
	for range 2 {
		_, err := open(o)
		expectError(t, err, "Error while checking checksum for data key")
	}

	// The repair by hand: nothing is encrypted under the partial key.
	must(t, os.Truncate(path, complete))
	expectIntact(t, o)
}

// addKeysUntilFull rotates the data key until that fails. It returns the number and the end of the complete keys.
func addKeysUntilFull(t *testing.T, directory string, limit uint64) (keys uint64, end int64) {
	registry, err := badger.OpenKeyRegistry(badger.KeyRegistryOptions{
		Dir: directory, EncryptionKey: masterKey, EncryptionKeyRotationDuration: time.Nanosecond,
	})
	must(t, err)
	defer registry.Close()

	var before syscall.Rlimit
	must(t, syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before))
	must(t, syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: limit, Max: before.Max}))
	defer syscall.Setrlimit(syscall.RLIMIT_FSIZE, &before)
	for {
		latest, err := registry.LatestDataKey()
		if err != nil {
			expectError(t, err, syscall.EFBIG.Error())
			return keys, end
		}
		keys, end = latest.KeyId, sizeOf(t, filepath.Join(directory, badger.KeyRegistryFileName))
	}
}

func sizeOf(t *testing.T, path string) int64 {
	info, err := os.Stat(path)
	must(t, err)
	return info.Size()
}
