// Package witness shows the findings without cutcheck. A test passes while its bug exists.
package witness

import (
	"bytes"
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var masterKey = bytes.Repeat([]byte{7}, 32)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openAndClose(directory string) error {
	db, err := open(defaults(directory).WithEncryptionKey(masterKey))
	if err != nil {
		return err
	}
	return db.Close()
}

func expectRefusal(t *testing.T, directory, expected string) {
	t.Helper()
	if err := openAndClose(directory); err == nil || !strings.Contains(err.Error(), expected) {
		t.Fatalf("expected Open to fail with %q, got %v", expected, err)
	}
}

// B4 and B5: the power fails while a data key, which nothing uses yet, is appended to the key registry.
func TestTornKeyRecord(t *testing.T) {
	directory := t.TempDir()
	must(t, openAndClose(directory))
	path := filepath.Join(directory, "KEYREGISTRY")
	registry, err := os.ReadFile(path)
	must(t, err)

	// The file begins with an IV and a test text. A record has its length, its checksum and the key.
	const fileHeader, recordHeader = 16 + 12, 8
	record := registry[fileHeader:]
	record = record[:recordHeader+binary.BigEndian.Uint32(record)]
	must(t, os.WriteFile(path, append(bytes.Clone(registry), record[:len(record)/2]...), 0o600))
	expectRefusal(t, directory, "Error while checking checksum for data key")

	// Without the torn record, nothing is missing.
	must(t, os.Truncate(path, int64(len(registry))))
	must(t, openAndClose(directory))
}
