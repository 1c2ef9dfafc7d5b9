package cutcheck

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
)

// A schedule uses up its node, so it gets a copy. A second copy stands for the member whose snapshot is installed.

// copyOf opens a second node in an empty directory, and repeats the requests that the first has got since its start.
func (s *server) copyOf(original *node) (*node, error) {
	id, args, given := original.id, original.opened, s.given
	defer func() { s.nodes[id], s.given = original, given }()
	s.isCopying.Store(true)
	defer s.isCopying.Store(false)
	s.copies++
	args.Directory, args.Sync = fmt.Sprint(args.Directory, ".copy", s.copies), false
	if err := os.Mkdir(args.Directory, 0o700); err != nil {
		return nil, err
	}
	delete(s.nodes, id)
	if _, err := s.open(id, args); err != nil {
		return nil, err
	}
	for _, past := range original.history {
		s.given = past.given
		if _, err := s.operate(past.request); (err != nil) != past.failed {
			return nil, fmt.Errorf("%s had another outcome in the copy, with the error %v", past.request.Op, err)
		}
	}
	n := s.nodes[id]
	if n.next != original.next || !s.holds(n.leads) {
		return nil, errors.New("expected a leader that has started in an empty directory")
	}
	return n, nil
}

// pastRequest is a request that a node has answered.
type pastRequest struct {
	request Request
	given   int // server.given before it, which names its ticket or call
	failed  bool
}

// peer is a copy that follows. It gets the entries of a trial, as the next leader would have.
type peer struct {
	server   *server
	node     *node
	received int // so many entries of the trial it has
}

func (s *server) newPeer(original *node) (*peer, error) {
	n, err := s.copyOf(original)
	if err == nil {
		_, err = s.role(n, RoleArgs{Is: "follower"})
	}
	return &peer{server: s, node: n}, err
}

// peerSnapshot is a snapshot, and the no-op of the next leader, which is the last entry that it covers.
type peerSnapshot struct {
	args  SnapshotInstallArgs
	noOp  LogEntry
	chain Hex // the kit's
}

// takeSnapshot applies the entries of a trial and a no-op of this term, and takes a snapshot of that state.
func (p *peer) takeSnapshot(entries []LogEntry, term uint64) (*peerSnapshot, error) {
	s, n := p.server, p.node
	fresh := append([]LogEntry{}, entries[p.received:]...)
	p.received = len(entries) + 1
	noOp := LogEntry{Index: n.store.State().Log.Last + U64(len(fresh)) + 1, Term: U64(term), Type: "normal", Data: Hex{}}
	if _, err := s.append(n, AppendArgs{Entries: append(fresh, noOp)}); err != nil {
		return nil, err
	}
	if _, err := s.commit(n, CommitArgs{To: noOp.Index}); err != nil {
		return nil, err
	}
	if _, err := s.apply(n, ApplyArgs{}); err != nil {
		return nil, err
	}
	taken, err := s.callOperation(n, "snapshot.take", NoArgs{})
	if err != nil {
		return nil, err
	}
	// The reply may have a type of the store's own.
	snapshot := &peerSnapshot{noOp: noOp, chain: n.past.chain(uint64(noOp.Index))}
	text, err := json.Marshal(encoder{}.plain(reflect.ValueOf(taken)))
	if err == nil {
		err = json.Unmarshal(text, &snapshot.args)
	}
	return snapshot, err
}

// callOperation calls one of Adapter.Operations on a copy.
func (s *server) callOperation(n *node, name string, args any) (any, error) {
	run := s.Operations[name]
	if run == nil {
		return nil, errUnsupported(name)
	}
	raw, err := json.Marshal(args)
	if err != nil {
		return nil, err
	}
	return run(n.store, raw)
}
