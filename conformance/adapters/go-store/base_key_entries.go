package main

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	cutcheck "cutcheck/adapters/go-kit"
)

var (
	errMalformed      = errors.New("no leader writes such an entry")
	errConflict       = errors.New("the entry does not fit the keys and the registry")
	errForeignSidecar = errors.New("the sidecar has the keys of another log: keep it, and replace this member")
	errWrongKEK       = errors.New("a key of the entry does not unwrap under the KEK")
)

const wrappedKeySize = 12 + 32 + 16 // nonce, key, tag

// applier applies one encryption entry to a copy of a node's state, sidecar and keys.
type applier struct {
	node    *node
	index   uint64
	state   state
	sidecar sidecar
	keys    keyStore
	dirty   bool  // the sidecar has to be written
	foreign error // a foreign key is in the way, which halts the replica unless the entry is rejected
}

// dryRun applies the entry at next.Applied without changing the node.
// After an error the applier has the earlier effects.
func (n *node) dryRun(next state, payload []byte) (*applier, error) {
	a := &applier{node: n, index: next.Applied, state: next, sidecar: n.sidecar, keys: maps.Clone(n.keys)}
	if err := a.apply(payload); err != nil {
		return a, because(errApplyRefused, err)
	}
	if a.foreign != nil {
		return a, because(errApplyRefused, a.foreign)
	}
	return a, nil
}

// applyEncryptionEntry makes the sidecar durable before the state (base/applied-index).
func (n *node) applyEncryptionEntry(next *state, payload []byte) (result, halt error) {
	a, refusal := n.dryRun(*next, payload)
	if n.repaired && errors.Is(refusal, errConflict) { // repair/refuse-before-append
		next.Rejected = append(next.Rejected, a.index)
		return refusal, nil
	}
	if a.foreign != nil { // stored values may need that key, so nothing is overwritten
		return nil, refusal
	}
	if refusal == nil && a.missesEffect() {
		lowered := n.sidecar.edit()
		lowered.Index = a.index - 1
		if err := n.saveSidecar(lowered); err != nil {
			return nil, because(errApplyRefused, err)
		}
		return n.applyEncryptionEntry(next, payload)
	}
	if a.dirty && !a.repeatsSidecar() {
		if err := n.saveSidecar(a.sidecar); err != nil {
			return nil, because(errApplyRefused, err)
		}
	}
	n.keys = a.keys
	if refusal != nil {
		partial := n.state
		partial.Registry = a.state.Registry
		return nil, errors.Join(refusal, n.saveState(partial))
	}
	*next = a.state
	return nil, nil
}

func (a *applier) apply(payload []byte) error {
	c, err := cutcheck.ReadChange(payload)
	switch {
	case err != nil:
		return err
	case c == nil:
		return errMalformed // a reserved opcode
	case c.Does == cutcheck.Registration:
		return a.register(c.Writers...)
	case a.node.kek == nil:
		return errNoKEK
	case c.Does == cutcheck.Bootstrap:
		return a.bootstrap(c)
	case c.Does == cutcheck.Rotation:
		return a.rotate(c)
	case c.Does == cutcheck.StorageCutover:
		return a.storageCutover(c)
	default:
		return a.raftCutover(c)
	}
}

func (a *applier) bootstrap(c *cutcheck.Change) error {
	active := activeKeys{Storage: c.Keys[0].ID, Raft: c.Keys[1].ID}
	if active.Storage == active.Raft {
		return errMalformed
	}
	for _, w := range c.Writers {
		if w.Key != active.Storage && w.Key != active.Raft {
			return errMalformed
		}
	}
	first := a.active() == activeKeys{}
	if !first && (a.active() != active || !a.sidecar.hasWrapped(c.Keys)) {
		return fmt.Errorf("%w: a second bootstrap", errConflict)
	}
	adopted := first && !a.replayed() && a.sidecar.Active != activeKeys{}
	if adopted && (a.sidecar.Active != active || !a.sidecar.hasWrapped(c.Keys)) {
		a.foreign = errForeignSidecar
	}
	if err := a.load(c.Keys); err != nil {
		return err
	}
	for _, key := range c.Keys {
		var epoch uint16
		if a.node.repaired {
			epoch = a.sidecar.Keys[key.ID].Epoch
		}
		if err := a.activate(key, epoch); err != nil {
			return err
		}
	}
	return a.register(c.Writers...)
}

func (a *applier) rotate(c *cutcheck.Change) error {
	if c.Writers[0].Key != c.Key || len(c.Keys) == 0 {
		return errMalformed
	}
	if err := a.load(c.Keys); err != nil {
		return err
	}
	if err := a.checkBootstrapped(); err != nil {
		return err
	}
	if err := a.activate(c.Keys[0], a.node.epochs[purposeOf(c.Purpose)]); err != nil {
		return err
	}
	return a.register(c.Writers...)
}

func (a *applier) storageCutover(c *cutcheck.Change) error {
	if err := a.checkCutover(c, forStorage); err != nil {
		return err
	}
	if err := a.rejectAgain(c, a.state.StorageCutover); err != nil {
		return err
	}
	switch {
	case a.sidecar.StorageCutover == a.index:
		a.registerAgain(c.Writers[0])
	case !a.sidecar.StorageActive && c.Key == a.active().Storage:
		if err := a.register(c.Writers...); err != nil {
			return err
		}
		a.sidecar.StorageActive, a.sidecar.StorageCutover = true, a.index
	}
	if a.sidecar.StorageCutover == a.index {
		a.state.StorageCutover = a.index
	}
	a.touchSidecar()
	return nil
}

// checkCutover has the checks that the storage cutover and the raft cutover share.
func (a *applier) checkCutover(c *cutcheck.Change, p purpose) error {
	if purposeOf(c.Purpose) != p || len(c.Keys) > 0 || c.Writers[0].Key != c.Key {
		return errMalformed
	}
	return a.checkBootstrapped()
}

func (a *applier) checkBootstrapped() error {
	if !a.sidecar.exists() || a.node.repaired && a.active() == (activeKeys{}) {
		return fmt.Errorf("%w: no bootstrap came before", errConflict)
	}
	return nil
}

// load unwraps all keys before it sets the first.
func (a *applier) load(wrapped []cutcheck.WrappedKey) (err error) {
	keys := make([][]byte, len(wrapped))
	for i, key := range wrapped {
		if keys[i], err = cutcheck.UnwrapKey(a.node.kek, key.Wrapped); err != nil {
			return a.unwrapFailure(wrapped)
		}
	}
	for i, key := range wrapped {
		err := a.keys.set(key.ID, keys[i])
		if a.node.repaired && errors.Is(err, errKeyRebound) && !a.state.names(key.ID) {
			a.foreign = errForeignSidecar
		} else if err != nil {
			return because(errConflict, err)
		}
	}
	return nil
}

// unwrapFailure blames the node's KEK only if neither key of the first bootstrap authenticates (repair/foreign-keys).
// Otherwise the entry is at fault, and every replica rejects it.
func (a *applier) unwrapFailure(wrapped []cutcheck.WrappedKey) error {
	isFirstBootstrap := len(wrapped) == len(purposes) && a.active() == activeKeys{}
	clearsKEK := func(key cutcheck.WrappedKey) bool {
		_, err := cutcheck.UnwrapKey(a.node.kek, key.Wrapped)
		return err == nil || len(key.Wrapped) != wrappedKeySize
	}
	if isFirstBootstrap && !slices.ContainsFunc(wrapped, clearsKEK) {
		return errWrongKEK
	}
	return because(errConflict, errWrongKEK)
}

// activate makes a key the active one of its purpose.
func (a *applier) activate(key cutcheck.WrappedKey, epoch uint16) error {
	p := purposeOf(key.Purpose)
	active := a.active()
	active.set(p, key.ID)
	if active.Storage == active.Raft {
		return because(errConflict, errSidecarActivePurpose)
	}
	a.state.Active = active
	if !slices.Contains(a.state.Keys, key.ID) {
		a.state.Keys = append(slices.Clip(a.state.Keys), key.ID)
	}
	if !a.replayed() {
		a.sidecar = a.sidecar.edit()
		a.sidecar.Active.set(p, key.ID)
		a.sidecar.Keys[key.ID] = sidecarKey{p, key.Wrapped, time.Now().UTC().Format(time.RFC3339), epoch}
	}
	a.touchSidecar()
	return nil
}

func (a *applier) touchSidecar() {
	a.sidecar.Version, a.sidecar.Index = sidecarVersion, max(a.sidecar.Index, a.index)
	a.state.KeyIndex, a.dirty = a.index, true
}

func (a *applier) register(writers ...cutcheck.Writer) (err error) {
	for _, w := range writers {
		if a.state.Registry, err = a.state.Registry.with(w); err != nil {
			return err
		}
	}
	return nil
}

// registerAgain restores a row that a crash between sidecar and state has lost. A later row stays.
func (a *applier) registerAgain(w cutcheck.Writer) { a.state.Registry, _ = a.state.Registry.with(w) }
