package main

import (
	"bytes"

	cutcheck "cutcheck/adapters/go-kit"
)

// restoreWrapSwitch is the last step of a start (6E-2/start-up-sets-switch).
func (n *node) restoreWrapSwitch() error {
	n.wrap = n.sidecar.Cutover != 0
	return nil
}

// wrapIfDue returns a payload in the form that the wrap switch demands, and the key that wraps it, or 0.
func (n *node) wrapIfDue(payload []byte) (body []byte, key uint32, err error) {
	if !n.wrap || isCutoverEntry(payload) {
		return payload, 0, nil
	}
	if err := n.claimEpoch(); err != nil {
		return nil, 0, err
	}
	if !n.registered() && !bytes.Equal(payload, n.ownRegistration()) {
		return nil, 0, errNotRegistered
	}
	nonce, err := n.nextNonce()
	if err != nil {
		return nil, 0, err
	}
	key = n.sidecar.Active.Raft
	body, err = n.keys.wrap(key, nonce, payload)
	return body, key, err
}

func (n *node) registered() bool {
	r, ok := n.state.Registry.get(n.sidecar.Active.Raft, n.id)
	return ok && r.Node == n.id && r.LastSeen == n.epochs[forRaft]
}

func (n *node) ownRegistration() []byte {
	return cutcheck.Change{Does: cutcheck.Registration, Writers: n.self()}.Payload()
}
