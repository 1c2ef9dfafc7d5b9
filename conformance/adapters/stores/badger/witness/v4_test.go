//go:build !v2

package witness

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dgraph-io/badger/v4"
)

var open = badger.Open

// defaults are Badger's own options, with the cache that encryption needs, and with smaller value logs.
func defaults(directory string) badger.Options {
	return badger.DefaultOptions(directory).WithLogger(nil).WithIndexCacheSize(1 << 20).WithValueLogFileSize(1 << 20)
}

// B3: the process dies after it has created a memtable file or a value log, and before it has extended that file.
func TestEmptyLogFile(t *testing.T) {
	for _, name := range []string{"00001.mem", "000002.vlog"} {
		t.Run(name, func(t *testing.T) {
			directory := t.TempDir()
			must(t, openAndClose(directory))
			must(t, os.WriteFile(filepath.Join(directory, name), nil, 0o600))
			expectRefusal(t, directory, "Create a new file")
		})
	}
}
