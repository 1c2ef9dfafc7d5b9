package cutcheck

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sort"
	"sync"
	"unicode/utf8"
)

// kit answers requests. It never holds its mutex while the store runs.
type kit struct {
	Adapter
	logs   map[string]*raftLog
	nodes  map[string]*Raft
	others goroutines
	// firstStart is what Raft.AtFirstStart has computed.
	firstStart any

	mutex     sync.Mutex // guards the rest
	isolated  map[string]bool
	answers   []object
	ready     []*waiter
	proposals int
	halted    *halt
}

func (k *kit) locked(do func()) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	do()
}

func (k *kit) ids() (ids []string) {
	for id := range k.nodes {
		ids = append(ids, id)
	}
	sort.Strings(ids)
	return ids
}

func (k *kit) respond(q request) (outcome string, body object) {
	caught := catch(func() { watched(func() { outcome, body = k.dispatch(q) }) })
	switch {
	case caught == nil:
		return outcome, body
	case q.Op == "hello":
		return "fault", caught.withTrace(object{"message": "open: " + caught.Error()})
	case q.Node == "" || caught.breaksContract():
		return "fault", caught.withTrace(object{"message": q.Op + ": " + caught.Error()})
	}
	return "halted", caught.withTrace(object{"reasons": []string{caught.Error()}})
}

func (k *kit) dispatch(q request) (outcome string, body object) {
	a, ok := q.Args, object{}
	switch q.Op {
	case "hello":
		return "ok", k.hello(a)
	case "reset", "bye":
		k.reset()
		return "ok", ok
	case "open":
		r := k.open(q.Node, a)
		ok["applied"] = fmt.Sprint(r.applied)
		if keeper, keeps := r.store.(HardStateKeeper); keeps {
			term, votedForItself := keeper.HardState()
			ok["hardState"] = object{"term": fmt.Sprint(term), "votedForItself": votedForItself}
		}
	case "close":
		k.close(q.Node)
	case "partition":
		k.locked(func() { k.isolated[q.Node] = a.Isolated })
	case "log.load":
		k.logs[q.Node] = loadLog(a)
	default:
		operation, r := operations[q.Op], k.nodes[q.Node]
		if operation == nil {
			return "unsupported", object{"what": q.Op}
		}
		if r == nil {
			must(fmt.Errorf("the node %s is not open", q.Node))
		}
		k.unblocking(r, func() { operation(r, a, ok) })
	}
	k.settle()
	k.locked(func() {
		if caught := k.halted; caught != nil {
			k.halted = nil
			panic(caught)
		}
		pending := []object{}
		for _, id := range k.ids() {
			for _, w := range k.nodes[id].pending {
				pending = append(pending, object{"node": id, "ticket": w.ticket})
			}
		}
		ok["pending"], ok["answers"], k.answers = pending, append([]object{}, k.answers...), nil
	})
	return "ok", ok
}

// operations are those of an open node. They add their results to ok.
var operations = map[string]func(r *Raft, a arguments, ok object){
	"role":          func(r *Raft, a arguments, _ object) { r.role(a.Is == "leader", a.Term, r.kit.nodes[a.Leader]) },
	"commit":        func(r *Raft, a arguments, _ object) { r.kit.locked(func() { r.commit = a.Index }) },
	"append":        func(r *Raft, a arguments, _ object) { r.append(a.entries()...) },
	"apply":         func(r *Raft, a arguments, _ object) { r.apply(a.To) },
	"drop":          func(r *Raft, a arguments, _ object) { r.drop(a.Ticket) },
	"delay":         func(r *Raft, _ arguments, _ object) { r.delays = true },
	"deliver":       func(r *Raft, _ arguments, ok object) { r.reportSnapshot(ok, r.deliver) },
	"compact":       func(r *Raft, _ arguments, ok object) { r.reportSnapshot(ok, r.compact) },
	"cancel":        func(r *Raft, a arguments, _ object) { r.cancel(a.Call) },
	"cutover.begin": func(r *Raft, a arguments, _ object) { r.begin(a.Call, r.store.EnableEncryption) },
	"propose": func(r *Raft, a arguments, _ object) {
		r.begin(a.Call, func(ctx context.Context) error {
			if a.Source != "rotation" {
				return r.store.Write(ctx, a.Key, a.Value)
			}
			if rotator, rotates := r.store.(Rotator); rotates {
				return rotator.RotateKey(ctx)
			}
			return errors.New("the node has no RotateKey")
		})
	},
	"admit": func(r *Raft, a arguments, ok object) {
		if data, appended := r.admit(a.Ticket); appended {
			ok["data"] = hexBytes(data)
		}
	},
	"read": func(r *Raft, a arguments, ok object) {
		values := make([]any, len(a.Keys))
		for i, key := range a.Keys {
			value, found, err := r.store.Read(key)
			must(err)
			if found {
				values[i] = value
			}
		}
		ok["values"] = values
	},
	"digest": func(r *Raft, _ arguments, ok object) {
		if digester, digests := r.store.(Digester); digests {
			digest, has, err := digester.Digest()
			must(err)
			if has {
				must(checkDigest(digest))
				ok["digest"] = digest
			}
		}
	},
	"tick": func(r *Raft, a arguments, _ object) {
		if ticker, ticks := r.store.(Ticker); ticks {
			must(ticker.Tick(a.Ms))
		}
	},
	"snapshot.install": func(r *Raft, a arguments, ok object) {
		err := r.restore(a.entry())
		if err == nil {
			r.kit.locked(func() { r.log.install(a.entry()) })
		} else if err != ErrLater {
			ok["error"] = err.Error()
		}
		if err != nil && r.kit.KeepsRefusedSnapshots {
			r.log.refused = a.entry()
		}
		ok["installed"] = err == nil
	},
	"log.read": func(r *Raft, _ arguments, ok object) {
		if reader, reads := r.store.(LogReader); reads {
			entries, err := reader.ReadLog()
			must(err)
			objects := []object{}
			for _, e := range entries {
				objects = append(objects, e.object())
			}
			ok["entries"] = objects
		}
	},
}

// checkDigest refuses raw bytes: JSON would replace them, and different digests would become equal.
func checkDigest(digest string) error {
	if !utf8.ValidString(digest) {
		return contractError("expected UTF-8 text, got other bytes; encode them as hex")
	}
	if length := utf8.RuneCountInString(digest); length > 4096 {
		return contractError(fmt.Sprintf("expected at most 4096 characters, got %d; return a hash", length))
	}
	return nil
}

// hello opens a node once, to see which optional interfaces it has.
func (k *kit) hello(a arguments) object {
	directory, err := os.MkdirTemp(a.DataRoot, "hello-")
	must(err)
	k.reset()
	defer k.reset()
	declared := k.declare(k.open("n1", arguments{Directory: directory, Kek: a.Kek}).store)
	return object{"protocol": 1, "implementation": object{"name": k.Name, "language": "Go"}, "safety": declared}
}

func (k *kit) reset() {
	for _, id := range k.ids() {
		_ = catch(func() { k.close(id) }) // A node that has halted may do so again.
	}
	k.logs = map[string]*raftLog{}
	k.nodes = map[string]*Raft{}
	k.settle()
	k.locked(func() { k.isolated, k.answers, k.halted = map[string]bool{}, nil, nil })
}

func (k *kit) open(id string, a arguments) *Raft {
	if k.logs[id] == nil {
		k.logs[id] = loadLog(arguments{})
	}
	open := k.Open
	if a.Generation != nil {
		open = k.EarlierGenerations[*a.Generation].Open
	}
	r := &Raft{kit: k, id: id, log: k.logs[id], calls: map[string]context.CancelFunc{}}
	store, err := open(NodeContext{id, a.Directory, a.Kek, r})
	must(err)
	if store == nil {
		must(errors.New("expected a node or an error, got neither"))
	}
	r.store, k.nodes[id] = store, r
	r.guard(func() {
		if recoverer, ok := store.(Recoverer); ok {
			r.advance(recoverer.Applied())
		}
		if r.log.refused.Index > r.applied && r.log.refused.Index > r.log.snapshot.Index {
			r.restoreRefused()
		}
		if r.log.snapshot.Index > r.applied {
			r.restoreOwn()
		}
	})
	return r
}

// close is the crash. The clients of the node get no answer.
func (k *kit) close(id string) {
	r := k.nodes[id]
	if r == nil {
		return
	}
	delete(k.nodes, id)
	k.locked(func() {
		r.closed, r.leader = true, nil
		r.stepDown(true)
		for _, cancel := range r.calls {
			cancel()
		}
	})
	k.settle()
	closer, ok := r.store.(io.Closer)
	if ok && r.hasPanicked() {
		k.spawn(r, func() { _ = closer.Close() }) // It may never get its lock.
	} else if ok {
		must(closer.Close())
	}
}

// begin starts a call of a client.
func (r *Raft) begin(name string, run func(context.Context) error) {
	k := r.kit
	ctx, cancel := context.WithCancel(context.Background())
	k.locked(func() { r.calls[name] = cancel })
	k.spawn(r, func() {
		defer cancel()
		answer := object{"call": name}
		if err := run(ctx); err != nil {
			answer["error"] = err.Error()
		}
		k.locked(func() {
			delete(r.calls, name)
			if !r.closed {
				k.answers = append(k.answers, answer)
			}
		})
	})
}

func (r *Raft) cancel(name string) {
	r.kit.locked(func() {
		if cancel, running := r.calls[name]; running {
			cancel()
		}
	})
}
