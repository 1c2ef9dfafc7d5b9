// Package witness shows the findings without cutcheck. A test passes while its bug exists.
// Each opens the database a second time, to show whether it recovers.
package witness

import (
	"bytes"
	"strings"
	"testing"
)

var (
	masterKey = bytes.Repeat([]byte{7}, 32)
	key       = []byte("key")
	// The value is long enough for the value log of v2.
	value = bytes.Repeat([]byte("value "), 100)
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expectError(t *testing.T, err error, expected string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), expected) {
		t.Fatalf("expected an error with %q, got %v", expected, err)
	}
}

// create leaves a closed database with one value.
func create(t *testing.T, o options) {
	t.Helper()
	db, err := open(o)
	must(t, err)
	must(t, db.Update(func(txn *transaction) error { return txn.Set(key, value) }))
	must(t, db.Close())
}

func read(db *database) (found []byte, err error) {
	err = db.View(func(txn *transaction) error {
		item, err := txn.Get(key)
		if err != nil {
			return err
		}
		found, err = item.ValueCopy(nil)
		return err
	})
	return found, err
}

// expectIntact opens the database, reads its value, and closes it.
func expectIntact(t *testing.T, o options) {
	t.Helper()
	db, err := open(o)
	must(t, err)
	found, err := read(db)
	must(t, err)
	if !bytes.Equal(found, value) {
		t.Fatalf("expected the written value, got %q", found)
	}
	must(t, db.Close())
}
