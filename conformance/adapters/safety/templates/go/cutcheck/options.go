package cutcheck

import (
	"context"
	"errors"
)

// Options are the further declarations of a store. The verdict lists what it left out without them.
type Options struct {
	// Encryption says what enables it. Default: ByCall.
	Encryption Encryption
	// EncryptsBelowRaft: entries and snapshots are plaintext in memory, so the suite searches only files. It needs
	// EncryptsState and a LogKeeper.
	EncryptsBelowRaft bool
	// EarlierGenerations are earlier releases, configurations or master keys, oldest first. The suite upgrades them
	// node by node. The adapter's own Open is the newest.
	EarlierGenerations []Generation

	// LateLeadership: OnLeadership may come long after the change.
	LateLeadership bool
	// DropsProposals: a leader may fail a proposal with ErrProposalDropped, and keep its term.
	DropsProposals bool
	// ForwardsWrites: Write is called on followers too, and uses Raft.CallLeader.
	ForwardsWrites bool
	// ReadIndex: Raft.Barrier waits only for the commit index and the no-op of the term.
	ReadIndex bool
	// KeepsRefusedSnapshots: the library saves the leader's snapshot before Restore, and keeps it if that fails. A
	// start tries it first, and halts if Restore fails again and the node has no older snapshot. The kit never deletes
	// that older snapshot, but a library may: see the README of the glue for hashicorp/raft.
	KeepsRefusedSnapshots bool

	// Syncs: the store fsyncs all that it must not lose. --crash all then tests power loss too.
	Syncs bool
	// OwnSnapshot: the store saves its snapshots, and Open recovers from them. --crash all then withholds Raft's copy.
	OwnSnapshot bool
}

// Encryption says what enables encryption.
type Encryption string

const (
	// ByCall: EnableEncryption does.
	ByCall Encryption = "by-call"
	// Always: the store encrypts from its first start.
	Always Encryption = "always"
	// ByConfiguration: a rolling restart from an earlier generation does.
	ByConfiguration Encryption = "by-configuration"
)

// Generation is an earlier release, configuration or master key. Its nodes may lack optional interfaces.
type Generation struct {
	Name string
	Open func(NodeContext) (Node, error)
	// Encrypts is only for ByConfiguration: this generation encrypts already.
	Encrypts bool
}

// NoCutover is embedded in a node without a call that enables encryption.
type NoCutover struct{}

// EnableEncryption refuses.
func (NoCutover) EnableEncryption(context.Context) error {
	return errors.New("the node has no cutover")
}

// Adapter is a store with options.
type Adapter struct {
	NodeAdapter
	Options
}

// With adds options. Main and Test take the result.
func (a NodeAdapter) With(options Options) Adapter { return Adapter{a, options} }

type anyAdapter interface{ complete() Adapter }

func (a NodeAdapter) complete() Adapter { return a.With(Options{}) }
func (a Adapter) complete() Adapter     { return a }

// declare is the field "safety" of the reply to hello.
func (a Adapter) declare(node Node) object {
	_, snapshots := node.(Snapshotter)
	_, lateSnapshots := node.(LateSnapshotter)
	_, batches := node.(BatchApplier)
	_, rotation := node.(Rotator)
	_, timers := node.(Ticker)
	_, ownLog := node.(LogKeeper)
	_, digests := node.(Digester)
	declared := object{
		"proposalsOutliveTerm": a.ProposalsOutliveTerm, "encryptsState": a.EncryptsState,
		"snapshots": snapshots || lateSnapshots, "rotation": rotation, "timers": timers,
		"partitions": true, "loadsLog": true,
	}
	for name, holds := range map[string]bool{
		"lateSnapshots": lateSnapshots, "batches": batches, "ownLog": ownLog, "lateLeadership": a.LateLeadership,
		"dropsProposals": a.DropsProposals, "forwardsWrites": a.ForwardsWrites, "readIndex": a.ReadIndex,
		"encryptsBelowRaft": a.EncryptsBelowRaft, "syncs": a.Syncs, "ownSnapshot": a.OwnSnapshot, "digests": digests,
	} {
		if holds {
			declared[name] = true
		}
	}
	if a.Encryption != "" {
		declared["encryption"] = a.Encryption
	}
	var generations []object
	for _, g := range a.EarlierGenerations {
		generation := object{"name": g.Name}
		if g.Encrypts {
			generation["encrypts"] = true
		}
		generations = append(generations, generation)
	}
	if generations != nil {
		declared["earlierGenerations"] = generations
	}
	return declared
}
