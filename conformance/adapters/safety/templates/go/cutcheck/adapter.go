// Package cutcheck runs a store under the profile safety. It plays the Raft library of three nodes in one process.
package cutcheck

import "context"

// NodeAdapter is a store, as the suite starts it. With adds further declarations.
type NodeAdapter struct {
	Name string
	// ProposalsOutliveTerm: a pending proposal can be appended in a later term. True for most Raft libraries.
	ProposalsOutliveTerm bool
	// EncryptsState: snapshots and files are encrypted from the cutover on. The suite then searches them too.
	EncryptsState bool
	// Open starts a node as a follower, for the first time or after a crash. An error refuses the start.
	Open func(NodeContext) (Node, error)
}

// NodeContext is what a node is started with. Directory survives a crash. MasterKey has 32 bytes.
type NodeContext struct {
	ID, Directory string
	MasterKey     []byte
	Raft          *Raft
}

// Entry is a log entry or a snapshot. Data is empty in the no-op of a new leader.
type Entry struct {
	Index, Term uint64
	Data        []byte
}

// Node is one running node. Methods with a context are calls of clients: each has its own goroutine, may wait for
// Raft, and may fail. The others must not wait for Raft, and their errors are halts. So is a panic in any method.
// A node that is an io.Closer is closed at a crash, and should flush nothing.
type Node interface {
	// Apply applies a committed entry. No-ops are left out, unless the node is a LogKeeper.
	Apply(index uint64, data []byte) error
	// OnLeadership reports a change, before OnAppend gets the no-op. A loss reports the term that ended the
	// leadership. A new leader may not have applied its log yet: see Raft.Barrier.
	OnLeadership(leads bool, term uint64)
	Write(ctx context.Context, key, value string) error
	// Read reads the applied state, on a follower too.
	Read(key string) (value string, found bool, err error)
	// EnableEncryption returns when the cutover is done, by this call or an earlier one. See also NoCutover.
	EnableEncryption(ctx context.Context) error
}

// A Node may also implement any of these.
type (
	// Snapshotter takes a snapshot at or below the applied index, and restores one. Both may return ErrLater.
	Snapshotter interface {
		Snapshot() (index uint64, data []byte, err error)
		Restore(snapshot Entry) error
	}
	// LateSnapshotter takes the place of Snapshotter. Later entries may be applied between BeginSnapshot and persist,
	// which returns the state at that applied index or at a later one. Both may return ErrLater. After a crash,
	// persist is never called.
	LateSnapshotter interface {
		BeginSnapshot(applied uint64) (persist func() (index uint64, data []byte, err error), err error)
		Restore(snapshot Entry) error
	}
	// BatchApplier gets several committed entries in one call. Apply is then never called.
	BatchApplier interface{ ApplyBatch(entries []Entry) error }
	// Recoverer has recovered an applied index from its files. Raft replays the log from there.
	Recoverer interface{ Applied() uint64 }
	// HardStateKeeper has recovered its term and vote from its files. It must not lose a term that it got in
	// OnLeadership, OnAppend or Restore, nor its vote for itself in a term in which it led.
	HardStateKeeper interface {
		HardState() (term uint64, votedForItself bool)
	}
	// Rotator rotates its data key.
	Rotator interface {
		RotateKey(ctx context.Context) error
	}
	// Digester returns a UTF-8 text of at most 4,096 characters for the replicated state that Read does not show, such
	// as the ids and dates of keys. Replicas of one generation must agree on it at equal applied index. So it covers
	// only what the log up to that index determines: no wrapped bytes, and no local keys. Without ok: none now.
	Digester interface {
		Digest() (digest string, ok bool, err error)
	}
	// Ticker has timers. Under the suite they run on this clock alone.
	Ticker interface{ Tick(ms uint32) error }
	// LogKeeper keeps its own log: the entries replace it from the first one's index on.
	LogKeeper interface{ OnAppend(entries []Entry) error }
	// LogReader returns the entries in its own log, as OnAppend got them. --crash all checks that none is lost.
	LogReader interface{ ReadLog() ([]Entry, error) }
	// Callee answers Raft.CallLeader.
	Callee interface {
		OnCall(ctx context.Context, request []byte) ([]byte, error)
	}
	// Idler waits for real timers, sockets or processes. Idle returns when only Raft or a tick can make it do more.
	Idler interface{ Idle() }
	// Unblocker is the glue of a library that works on while a method of the store waits for a lock. The kit calls
	// Unblock when such a method and all other goroutines are blocked, until it returns false.
	Unblocker interface{ Unblock() bool }
)
