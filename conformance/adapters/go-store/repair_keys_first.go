package main

import (
	"fmt"
	"maps"
	"strconv"
	"time"

	cutcheck "cutcheck/adapters/go-kit"
)

// Resync has steps 2 to 4 of repair/keys-first. It takes all keys that the sidecar lacks, or none.
func (n *node) Resync(response cutcheck.AdminResponse) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case n.halted:
		return errHalted
	case n.kek == nil:
		return errNoKEK
	}
	next, keys := n.sidecar.edit(), maps.Clone(n.keys)
	for name, wrapped := range response.WrappedDeksByID {
		id, err := strconv.ParseUint(name, 10, 32)
		if err != nil {
			return err
		}
		key, err := cutcheck.UnwrapKey(n.kek, wrapped)
		if err != nil {
			return fmt.Errorf("key %d: %w", id, because(errKEKMismatch, err))
		}
		record, err := fetchedKey(response, name)
		if err == nil {
			err = keys.set(uint32(id), key)
		}
		if err != nil {
			return fmt.Errorf("key %d: %w", id, err)
		}
		if _, has := next.Keys[uint32(id)]; !has {
			next.Keys[uint32(id)] = record
		}
	}
	if len(next.Keys) == len(n.sidecar.Keys) {
		return nil
	}
	if err := n.saveSidecar(next); err != nil {
		return err
	}
	n.keys = keys
	return nil
}

func fetchedKey(response cutcheck.AdminResponse, name string) (sidecarKey, error) {
	p, epoch := response.PurposesByID[name], response.WriterRegistryForCaller[name]
	switch {
	case p != cutcheck.PurposeStorage && p != cutcheck.PurposeRaft:
		return sidecarKey{}, errSidecarPurpose
	case epoch > lastEpoch:
		return sidecarKey{}, errEpochOutOfRange
	}
	created := time.Now().UTC().Format(time.RFC3339)
	return sidecarKey{purposeOf(uint8(p)), response.WrappedDeksByID[name], created, uint16(epoch)}, nil
}
