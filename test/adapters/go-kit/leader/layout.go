package main

import (
	"encoding/binary"
	"os"

	"cutcheck/test/cutcheck"
)

// own says that the log has a layout of its own, which the kit translates ("adapter own"). Otherwise it has that of the suite.
var own = len(os.Args) > 1 && os.Args[1] == "own"

// proposal returns the data of an entry.
func proposal(id uint64, payload []byte) []byte {
	if own {
		return append(binary.LittleEndian.AppendUint64([]byte{'P'}, id), payload...)
	}
	return append(binary.BigEndian.AppendUint64([]byte{1}, id), payload...)
}

func splitProposal(data []byte) (id uint64, payload []byte, is bool) {
	switch {
	case len(data) >= 9 && own && data[0] == 'P':
		return binary.LittleEndian.Uint64(data[1:]), data[9:], true
	case len(data) >= 9 && !own && data[0] == 1:
		return binary.BigEndian.Uint64(data[1:]), data[9:], true
	}
	return 0, nil, false
}

// envelope has the parts of an encrypted payload. In its own layout the nonce is at the end.
type envelope struct {
	key         uint32
	nonce, body []byte
}

func (e envelope) bytes() []byte {
	if own {
		return append(append(binary.BigEndian.AppendUint32(nil, e.key), e.body...), e.nonce...)
	}
	return append(append(binary.BigEndian.AppendUint32([]byte{1, 0}, e.key), e.nonce...), e.body...)
}

func splitEnvelope(data []byte) (e envelope, err error) {
	switch {
	case own && len(data) >= 32:
		return envelope{binary.BigEndian.Uint32(data), data[len(data)-12:], data[4 : len(data)-12]}, nil
	case own || len(data) < 34:
		return e, cutcheck.Refuse("envelope-too-short", "raft-unwrap-failed")
	case data[0] != 1:
		return e, cutcheck.Refuse("envelope-version-unknown", "raft-unwrap-failed")
	}
	return envelope{binary.BigEndian.Uint32(data[2:]), data[6:18], data[18:]}, nil
}

func additional(id uint32) []byte { return binary.BigEndian.AppendUint32([]byte{'R', 1}, id) }

func seal(id uint32, key, nonce, payload []byte) ([]byte, error) {
	body, err := cutcheck.Seal(key, nonce, payload, additional(id))
	return envelope{id, nonce, body}.bytes(), err
}

func unseal(keys map[uint32][]byte, data []byte) ([]byte, error) {
	e, err := splitEnvelope(data)
	switch {
	case err != nil:
		return nil, err
	case e.key == 0:
		return nil, cutcheck.Refuse("key-id-reserved", "raft-unwrap-failed")
	case keys[e.key] == nil:
		return nil, cutcheck.Refuse("key-not-loaded", "raft-unwrap-failed")
	}
	payload, err := cutcheck.Open(keys[e.key], e.nonce, e.body, additional(e.key))
	if err != nil {
		return nil, cutcheck.Refuse("authentication-failed", "raft-unwrap-failed")
	}
	return payload, nil
}

// Write makes an entry of the store from one of the suite.
func (s *store) Write(_ uint64, content cutcheck.Content) []byte {
	payload := content.Payload
	if sealed := content.Sealed; sealed != nil {
		payload, _ = seal(sealed.KeyID, sealed.Key, sealed.Nonce, payload) // with a key that has opened it
	}
	return proposal(content.ID, payload)
}

// Read says what an entry of the store holds.
func (s *store) Read(_ uint64, data []byte, keys func(uint32) [][]byte) (cutcheck.Content, error) {
	id, payload, _ := splitProposal(data)
	if e, err := splitEnvelope(payload); err == nil {
		for _, key := range keys(e.key) {
			if plain, err := unseal(map[uint32][]byte{e.key: key}, payload); err == nil {
				return cutcheck.Content{ID: id, Payload: plain, Sealed: &cutcheck.Sealed{KeyID: e.key, Key: key, Nonce: e.nonce}}, nil
			}
		}
	}
	return cutcheck.Content{ID: id, Payload: payload}, nil
}
