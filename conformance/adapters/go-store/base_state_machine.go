package main

import (
	"encoding/binary"

	cutcheck "cutcheck/adapters/go-kit"
)

// The first byte of a payload.
const (
	opLease        = 2
	opRegistration = 3
	opBootstrap    = 4
	opLastReserved = 7
)

func opcodeIn(payload []byte, from, to byte) bool {
	return len(payload) > 0 && from <= payload[0] && payload[0] <= to
}

func isLease(payload []byte) bool           { return opcodeIn(payload, opLease, opLease) }
func isEncryptionEntry(payload []byte) bool { return opcodeIn(payload, opRegistration, opLastReserved) }
func isKeyChange(payload []byte) bool       { return opcodeIn(payload, opBootstrap, opLastReserved) }

// state is the durable state machine. Requests are opaque: their only effect is on the chain.
type state struct {
	Applied  uint64
	Chain    []byte
	Registry registry

	// What the log has done to the keys, whatever the sidecar says. Only the repairs read it.
	KeyIndex       uint64 // the last entry that wrote the sidecar
	Active         activeKeys
	Keys           []uint32 // every key that has been active
	Cutover        uint64
	StorageCutover uint64
	Rejected       []uint64 // the encryption entries that were refused without a halt

	Snapshot   header    // of the newest snapshot
	Installing *snapshot // received, and not installed yet
}

func (n *node) saveState(s state) error {
	if err := n.disk.save(stateFile, s); err != nil {
		return err
	}
	n.state = s
	return nil
}

// execute applies a plaintext payload to next. The result goes to the proposer; halt stops the replica.
func (n *node) execute(next *state, payload []byte) (result, halt error) {
	next.Chain = cutcheck.Chain(next.Chain, next.Applied, payload)
	switch {
	case len(payload) == 0:
		return errRequestInvalid, nil
	case isLease(payload):
		return n.applyLease(payload), nil
	case isEncryptionEntry(payload):
		return n.applyEncryptionEntry(next, payload)
	}
	return nil, nil
}

func (n *node) applyLease(payload []byte) error {
	if len(payload) != 9 {
		return errLeaseLength
	}
	n.lease = max(n.lease, int64(binary.BigEndian.Uint64(payload[1:])))
	return nil
}
