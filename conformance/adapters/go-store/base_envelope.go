package main

import (
	"bytes"
	"encoding/binary"
	"math"

	cutcheck "cutcheck/adapters/go-kit"
)

// A raft envelope is version, flag, key id, nonce, ciphertext and tag.
const (
	envelopeVersion  = 1
	envelopeKeyAt    = 2
	envelopeNonceAt  = 6
	envelopeBodyAt   = 18
	envelopeOverhead = 34
)

// keyStore holds the data keys that this run has loaded, by id.
type keyStore map[uint32][]byte

func (k keyStore) set(id uint32, key []byte) error {
	if id == 0 {
		return errKeyReserved
	}
	if old, ok := k[id]; ok && !bytes.Equal(old, key) {
		return errKeyRebound
	}
	k[id] = key
	return nil
}

func (k keyStore) get(id uint32) ([]byte, error) {
	if id == 0 {
		return nil, errKeyReserved
	}
	if k[id] == nil {
		return nil, errKeyNotLoaded
	}
	return k[id], nil
}

func (k keyStore) wrap(id uint32, nonce, payload []byte) ([]byte, error) {
	key, err := k.get(id)
	if err != nil {
		return nil, err
	}
	body, err := cutcheck.Seal(key, nonce, payload, additionalData(id))
	if err != nil {
		return nil, err
	}
	header := binary.BigEndian.AppendUint32([]byte{envelopeVersion, 0}, id)
	return append(append(header, nonce...), body...), nil
}

func (k keyStore) unwrap(envelope []byte) ([]byte, error) {
	if len(envelope) < envelopeOverhead {
		return nil, errEnvelopeShort
	}
	if envelope[0] != envelopeVersion {
		return nil, errEnvelopeVersion
	}
	id := binary.BigEndian.Uint32(envelope[envelopeKeyAt:])
	key, err := k.get(id)
	if err != nil {
		return nil, err
	}
	nonce, body := envelope[envelopeNonceAt:envelopeBodyAt], envelope[envelopeBodyAt:]
	payload, err := cutcheck.Open(key, nonce, body, additionalData(id))
	if err != nil {
		return nil, errAuthentication
	}
	return payload, nil
}

func additionalData(id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{'R', envelopeVersion}, id)
}

// nextNonce returns node, epoch and write count.
func (n *node) nextNonce() ([]byte, error) {
	if n.writeCount == math.MaxUint64 {
		return nil, errNoncesExhausted
	}
	n.writeCount++
	nonce := binary.BigEndian.AppendUint16(nil, uint16(n.id))
	nonce = binary.BigEndian.AppendUint16(nonce, n.epochs[forRaft])
	return binary.BigEndian.AppendUint64(nonce, n.writeCount), nil
}
