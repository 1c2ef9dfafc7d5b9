package main

import (
	"crypto/aes"
	"crypto/hkdf"
	"crypto/sha256"
	"errors"
	"fmt"

	"k8s.io/apiserver/pkg/storage/value"
	aestransformer "k8s.io/apiserver/pkg/storage/value/encrypt/aes"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	"k8s.io/apiserver/pkg/storage/value/encrypt/secretbox"
)

// identityName is the provider that does not encrypt. Any other name in a list of providers is that of a key.
const identityName = "identity"

const keySize = 32

// ciphers has the constructor of each provider that encrypts.
var ciphers = map[string]func(key []byte) (value.Transformer, error){
	"aesgcm": func(key []byte) (value.Transformer, error) {
		block, err := aes.NewCipher(key)
		if err != nil {
			return nil, err
		}
		return aestransformer.NewGCMTransformer(block)
	},
	"aescbc": func(key []byte) (value.Transformer, error) {
		block, err := aes.NewCipher(key)
		if err != nil {
			return nil, err
		}
		return aestransformer.NewCBCTransformer(block), nil
	},
	"secretbox": func(key []byte) (value.Transformer, error) {
		return secretbox.NewSecretboxTransformer([keySize]byte(key)), nil
	},
}

// newTransformer writes with the first provider, and reads with the one whose prefix a stored value has.
func newTransformer(cipherName string, providers []string, masterKey []byte) (value.Transformer, error) {
	var transformers []value.PrefixTransformer
	for _, name := range providers {
		transformer, err := newProvider(cipherName, name, masterKey)
		if err != nil {
			return nil, err
		}
		transformers = append(transformers, transformer)
	}
	return value.NewPrefixTransformers(errors.New("no provider can read the value"), transformers...), nil
}

// newProvider derives a named key from the suite's master key, so that a wrong master key gives wrong keys.
func newProvider(cipherName, name string, masterKey []byte) (value.PrefixTransformer, error) {
	if name == identityName {
		return value.PrefixTransformer{Transformer: identity.NewEncryptCheckTransformer()}, nil
	}
	key, err := hkdf.Key(sha256.New, masterKey, nil, name, keySize)
	if err != nil {
		return value.PrefixTransformer{}, err
	}
	transformer, err := ciphers[cipherName](key)
	prefix := fmt.Appendf(nil, "k8s:enc:%s:v1:%s:", cipherName, name)
	return value.PrefixTransformer{Prefix: prefix, Transformer: transformer}, err
}
