package cutcheck

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sort"
	"sync"
)

type call struct {
	node   *Raft
	cancel context.CancelFunc
}

// kit answers requests. It never holds its mutex while the store runs.
type kit struct {
	NodeAdapter
	logs  map[string]*raftLog
	nodes map[string]*Raft
	dump  []byte

	mutex    sync.Mutex // guards the rest
	calls    map[string]call
	answers  []object
	ready    []*waiter
	tickets  int
	panicked any
}

// must turns an error of the store into a halt.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (k *kit) locked(do func()) {
	k.mutex.Lock()
	defer k.mutex.Unlock()
	do()
}

func (k *kit) nextTicket() string {
	k.tickets++
	return fmt.Sprint("p", k.tickets)
}

func (k *kit) ids() (ids []string) {
	for id := range k.nodes {
		ids = append(ids, id)
	}
	sort.Strings(ids)
	return ids
}

func (k *kit) respond(q request) (outcome string, body object) {
	defer func() {
		if reason := recover(); reason != nil && q.Node == "" {
			outcome, body = "fault", object{"message": fmt.Sprint(q.Op, ": ", reason)}
		} else if reason != nil {
			outcome, body = "halted", object{"reasons": []string{fmt.Sprint(reason)}}
		}
	}()
	r, a, ok := k.nodes[q.Node], q.Args, object{}
	switch q.Op {
	case "hello":
		return "ok", k.hello(a)
	case "reset", "bye":
		k.reset()
		return "ok", ok
	case "open":
		ok["applied"] = fmt.Sprint(k.open(q.Node, a.Directory, a.Kek).applied)
	case "close":
		k.close(q.Node)
	case "role":
		r.role(a.Is == "leader", a.Term, k.nodes[a.Leader])
	case "propose":
		k.begin(a.Call, r, func(ctx context.Context) error {
			if a.Source == "rotation" {
				return r.store.(Rotator).RotateKey(ctx)
			}
			return r.store.Write(ctx, a.Key, a.Value)
		})
	case "cutover.begin":
		k.begin(a.Call, r, r.store.EnableEncryption)
	case "cancel":
		k.locked(func() {
			if c, running := k.calls[a.Call]; running {
				c.cancel()
			}
		})
	case "admit":
		if data, appended := r.admit(a.Ticket); appended {
			ok["data"] = hexBytes(data)
		}
	case "append":
		var entries []Entry
		for _, e := range a.Entries {
			entries = append(entries, Entry{e.Index, e.Term, e.Data})
		}
		r.append(entries...)
	case "apply":
		r.apply(a.To)
	case "read":
		values := make([]any, len(a.Keys))
		for i, key := range a.Keys {
			value, found, err := r.store.Read(key)
			if must(err); found {
				values[i] = value
			}
		}
		ok["values"] = values
	case "tick":
		must(r.store.(Ticker).Tick(a.Ms))
	case "compact":
		if r.compact() {
			ok["snapshot"] = object{"index": fmt.Sprint(r.log.snapshot.Index), "data": hexBytes(r.log.snapshot.Data)}
		}
	case "snapshot.install":
		s := Entry{a.Index, a.Term, a.Data}
		installed := r.restore(s)
		if ok["installed"] = installed; installed {
			k.locked(func() { *r.log = raftLog{map[uint64]Entry{s.Index: s}, s.Index, s} })
		}
	default:
		return "unsupported", object{"what": q.Op}
	}
	k.settle()
	k.locked(func() {
		if k.panicked != nil {
			panic(k.panicked)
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

// hello opens a node once, to see which optional interfaces it has.
func (k *kit) hello(a arguments) object {
	directory, err := os.MkdirTemp(a.DataRoot, "hello-")
	must(err)
	k.reset()
	defer k.reset()
	store := k.open("n1", directory, a.Kek).store
	_, snapshots := store.(Snapshotter)
	_, rotation := store.(Rotator)
	_, timers := store.(Ticker)
	return object{"protocol": 1, "implementation": object{"name": k.Name, "language": "Go"}, "safety": object{
		"proposalsOutliveTerm": k.ProposalsOutliveTerm, "encryptsState": k.EncryptsState,
		"snapshots": snapshots, "rotation": rotation, "timers": timers,
	}}
}

func (k *kit) reset() {
	for _, id := range k.ids() {
		func() {
			defer func() { _ = recover() }() // A node that has halted may panic again.
			k.close(id)
		}()
	}
	k.logs, k.nodes = map[string]*raftLog{}, map[string]*Raft{}
	k.settle()
	k.locked(func() { k.calls, k.answers, k.tickets, k.panicked = map[string]call{}, nil, 0, nil })
}

func (k *kit) open(id, directory string, masterKey []byte) *Raft {
	if k.logs[id] == nil {
		k.logs[id] = &raftLog{entries: map[uint64]Entry{}}
	}
	r := &Raft{kit: k, log: k.logs[id]}
	store, err := k.Open(NodeContext{id, directory, masterKey, r})
	must(err)
	r.store, k.nodes[id] = store, r
	if recoverer, ok := store.(Recoverer); ok {
		r.applied = recoverer.Applied()
	}
	if r.log.snapshot.Index > r.applied && !r.restore(r.log.snapshot) {
		must(errors.New("it defers its own snapshot"))
	}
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
		r.leader = nil
		r.stepDown(true)
		for name, c := range k.calls {
			if c.node == r {
				delete(k.calls, name)
				c.cancel()
			}
		}
	})
	k.settle()
	if closer, ok := r.store.(io.Closer); ok {
		must(closer.Close())
	}
}

func (k *kit) begin(name string, r *Raft, run func(context.Context) error) {
	ctx, cancel := context.WithCancel(context.Background())
	k.locked(func() { k.calls[name] = call{r, cancel} })
	go func() {
		answer := object{"call": name}
		defer func() {
			reason := recover()
			cancel()
			k.locked(func() {
				if k.calls[name].node != r {
					return
				}
				if delete(k.calls, name); reason != nil {
					k.panicked = reason
				} else {
					k.answers = append(k.answers, answer)
				}
			})
		}()
		if err := run(ctx); err != nil {
			answer["error"] = err.Error()
		}
	}()
}
