package main

import (
	"log"
	"net/http"
	"strings"
	"time"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
)

// The first byte of an entry says what it does. Reads are entries too, so they see all writes before them.
const (
	opPut     = "P" // name, a zero byte, value
	opGet     = "G" // name
	opCutover = "C" // nothing more
)

// store is one replica. Only the goroutine in run accesses its fields.
type store struct {
	raft    *raft.RawNode
	log     *replicaLog
	peers   map[uint64]chan raftpb.Message
	values  map[string]string
	calls   chan func()
	waiting map[uint64]caller // by the index of the entry
}

// caller waits until its entry is applied.
type caller struct {
	term   uint64
	answer chan answer
}

type answer struct {
	status int // of HTTP
	text   string
}

func openStore(id uint64, log *replicaLog, peers map[uint64]chan raftpb.Message) *store {
	node, err := raft.NewRawNode(&raft.Config{
		ID: id, Storage: log, ElectionTick: 10, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		CheckQuorum: true, PreVote: true, DisableProposalForwarding: true,
	})
	check(err)
	return &store{raft: node, log: log, peers: peers, values: map[string]string{}, calls: make(chan func()), waiting: map[uint64]caller{}}
}

// run is the event loop, which handles each Ready before the next event. So a proposer knows its entry's index: the
// next one in the log.
func (s *store) run() {
	for tick := time.Tick(100 * time.Millisecond); ; {
		select {
		case <-tick:
			s.raft.Tick()
		case call := <-s.calls:
			call()
		}
		for s.raft.HasReady() {
			ready := s.raft.Ready()
			s.log.save(ready.HardState, ready.Entries) // before the messages, which acknowledge them
			for _, message := range ready.Messages {
				select {
				case s.peers[message.To] <- message:
				default: // the peer is slow, and Raft will repeat it
				}
			}
			for _, entry := range ready.CommittedEntries {
				s.apply(entry)
			}
			s.raft.Advance(ready)
		}
	}
}

// do runs a function on the goroutine of the store, and waits for it.
func (s *store) do(call func()) {
	done := make(chan struct{})
	s.calls <- func() { call(); close(done) }
	<-done
}

func (s *store) leader() (id uint64) {
	s.do(func() { id = s.raft.BasicStatus().Lead })
	return id
}

// propose appends an entry on the leader, and waits until it is applied.
func (s *store) propose(op string) (status int, text string) {
	result := make(chan answer, 1)
	s.do(func() {
		if op == opCutover && s.log.cutover != 0 {
			op = opGet // one cutover entry is enough. When a later entry is applied, it is committed
		}
		index, term := s.log.last()+1, s.raft.BasicStatus().Term
		if err := s.raft.Propose(s.log.encode(index, op)); err != nil {
			result <- answer{http.StatusServiceUnavailable, err.Error()}
			return
		}
		s.waiting[index] = caller{term, result}
	})
	select {
	case got := <-result:
		return got.status, got.text
	case <-time.After(10 * time.Second):
		return http.StatusGatewayTimeout, "nobody knows whether it was done"
	}
}

// apply does what a committed entry says, and answers its caller.
func (s *store) apply(entry raftpb.Entry) {
	if len(entry.Data) == 0 {
		return // Raft begins each term with an empty entry
	}
	result := answer{http.StatusOK, ""}
	switch op := s.log.decode(entry); op[:1] {
	case opPut:
		name, value, _ := strings.Cut(op[1:], "\x00")
		s.values[name] = value
	case opGet:
		value, found := s.values[op[1:]]
		if result.text = value; !found && op != opGet {
			result.status = http.StatusNotFound
		}
	case opCutover:
	default:
		log.Fatalf("entry %d: expected an operation, got something else", entry.Index)
	}
	if waits, found := s.waiting[entry.Index]; found {
		delete(s.waiting, entry.Index)
		if waits.term != entry.Term {
			result = answer{http.StatusServiceUnavailable, "another leader has replaced the entry"}
		}
		waits.answer <- result
	}
}
