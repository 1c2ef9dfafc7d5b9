// Package witness shows the findings without cutcheck. A test passes while the behaviour exists.
package witness

import (
	"bytes"
	"crypto/aes"
	"testing"

	"k8s.io/apiserver/pkg/storage/value"
	aestransformer "k8s.io/apiserver/pkg/storage/value/encrypt/aes"
)

var plaintext = bytes.Repeat([]byte("secret"), 100)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readDamaged encrypts the plaintext, flips one bit in the middle, and decrypts the result.
func readDamaged(t *testing.T, transformer value.Transformer) ([]byte, error) {
	t.Helper()
	stored, err := transformer.TransformToStorage(t.Context(), bytes.Clone(plaintext), value.DefaultContext("key"))
	must(t, err)
	stored[len(stored)/2] ^= 1
	read, _, err := transformer.TransformFromStorage(t.Context(), stored, value.DefaultContext("key"))
	return read, err
}

// K1: aescbc returns a wrong value without an error, where aesgcm refuses.
func TestCBCAcceptsFlippedBit(t *testing.T) {
	block, err := aes.NewCipher(bytes.Repeat([]byte{7}, 32))
	must(t, err)
	read, err := readDamaged(t, aestransformer.NewCBCTransformer(block))
	must(t, err)
	if bytes.Equal(read, plaintext) {
		t.Fatal("aescbc: expected a wrong value, got the right one")
	}

	gcm, err := aestransformer.NewGCMTransformer(block)
	must(t, err)
	if _, err := readDamaged(t, gcm); err == nil {
		t.Fatal("aesgcm: expected an error, got a value")
	}
}
