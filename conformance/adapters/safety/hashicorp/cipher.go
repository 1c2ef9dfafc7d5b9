package store

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
)

func newCipher(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// seal returns the header, a random nonce and the ciphertext. The header is authenticated.
func seal(key cipher.AEAD, header, text []byte) ([]byte, error) {
	nonce := make([]byte, key.NonceSize())
	if _, err := rand.Read(nonce); err != nil {
		return nil, err
	}
	return key.Seal(append(bytes.Clone(header), nonce...), nonce, text, header), nil
}

func unseal(key cipher.AEAD, header, body []byte) ([]byte, error) {
	size := key.NonceSize()
	if len(body) < size {
		return nil, errors.New("expected a nonce, got too few bytes")
	}
	return key.Open(nil, body[:size], body[size:], header)
}
