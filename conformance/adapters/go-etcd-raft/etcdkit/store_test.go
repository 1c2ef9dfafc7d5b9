package etcdkit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"sync"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
)

var (
	errHalt    = cutcheck.Refuse("raft-unwrap-failed") // at the payload "halt"
	errInvalid = cutcheck.Refuse("request-invalid")    // of the state machine, for the payload "invalid"
	errRule    = cutcheck.Refuse("form-not-due")       // of the loop, for the payload "forbidden"
)

var silent = &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}

// files survive a restart.
type files struct {
	storage *raft.MemoryStorage
	flushed uint64 // the applied index of the state machine
}

// habits are ways in which a store differs from the plain one.
type habits struct {
	configure     func(*raft.Config)
	takesOne      bool // the loop takes one Ready for each wake-up
	skipsReplay   bool
	noBatches     bool // it sets no Loop.Batches, and calls no Begin
	noHasReady    bool // the loop calls Ready at each wake-up
	beforeAdvance func(*store, raft.Ready)
	leavesAtOnce  bool // a caller leaves as soon as its proposal is in the buffered channel
}

// store is a small loop with its adapter.
type store struct {
	*Node
	habits
	raft    *RawNode
	storage *raft.MemoryStorage

	events  chan func() // buffered
	wakeUp  chan struct{}
	ended   chan struct{}
	failure error

	mu      sync.Mutex
	applied uint64
	readys  []raft.Ready
	unlucky int // so many selects will choose the wake-up, although a proposal waits
}

func openStore(start cutcheck.Start, disk *files, h habits) (*store, error) {
	config := &raft.Config{
		ID: 1, Storage: disk.storage, ElectionTick: 10, HeartbeatTick: 1, MaxInflightMsgs: 8, Logger: silent,
	}
	if h.configure != nil {
		h.configure(config)
	}
	library, err := raft.NewRawNode(config)
	if err != nil {
		return nil, err
	}
	s := &store{
		habits: h, storage: disk.storage, applied: disk.flushed,
		events: make(chan func(), 8), wakeUp: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	s.Node, s.raft, err = New(start, Loop{
		Library: library, Storage: disk.storage, Wake: s.wake, Ended: s.ended, Err: func() error { return s.failure },
		Batches: !h.noBatches,
	})
	if err != nil {
		return nil, err
	}
	go s.runLoop()
	if !h.skipsReplay {
		_ = s.Replay(disk.flushed, nil)
	}
	return s, nil
}

func (s *store) runLoop() {
	defer close(s.ended)
	defer func() {
		if broken := recover(); broken != nil {
			s.failure = fmt.Errorf("panic: %v", broken)
		}
	}()
	for s.failure == nil {
		events := s.events
		if s.isUnlucky() {
			events = nil
		}
		select {
		case event := <-events:
			event()
		case <-s.wakeUp:
		}
		for s.failure == nil && (s.noHasReady || s.raft.HasReady()) {
			s.failure = s.handle(s.raft.Ready())
			if s.takesOne || s.noHasReady {
				break
			}
		}
	}
}

func (s *store) isUnlucky() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unlucky--
	return s.unlucky >= 0
}

func (s *store) wake() {
	select {
	case s.wakeUp <- struct{}{}:
	default:
	}
}

func (s *store) handle(rd raft.Ready) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.readys = append(s.readys, rd)
	if !raft.IsEmptySnap(rd.Snapshot) {
		_ = s.storage.ApplySnapshot(rd.Snapshot)
		s.applied = snapshotIndexOf(rd)
	}
	if !raft.IsEmptyHardState(rd.HardState) {
		_ = s.storage.SetHardState(rd.HardState)
	}
	_ = s.storage.Append(rd.Entries)
	for _, e := range rd.CommittedEntries {
		if !s.noBatches {
			s.mu.Unlock()
			s.Begin(indexOf(e))
			s.mu.Lock()
		}
		switch change := changeOf(e); {
		case change != nil:
			s.raft.ApplyConfChange(change)
		case string(e.Data) == "halt":
			return errHalt
		case len(e.Data) > 0:
			s.Give(e.Data)
		}
		if string(e.Data) == "invalid" {
			s.Refused(errInvalid)
		}
		s.applied = max(s.applied, indexOf(e))
	}
	if s.beforeAdvance != nil {
		s.beforeAdvance(s, rd)
	}
	s.raft.Advance(rd)
	return nil
}

// inLoop returns when the loop has run the event, or has ended.
func (s *store) inLoop(event func()) {
	done := make(chan struct{})
	s.events <- func() {
		event()
		close(done)
	}
	select {
	case <-done:
	case <-s.ended:
	}
}

func (s *store) Propose(ctx context.Context, _ cutcheck.Caller, payload []byte) error {
	answer := make(chan error, 1)
	event := func() {
		if string(payload) == "forbidden" {
			answer <- errRule
		} else {
			answer <- s.raft.Propose(payload)
		}
	}
	_, err := s.Hold(ctx, func() error {
		if !s.leavesAtOnce {
			s.events <- event
			return <-answer
		}
		s.inLoop(func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.unlucky = 8
		})
		s.events <- event
		return context.Canceled
	})
	if errors.Is(err, raft.ErrProposalDropped) {
		return cutcheck.Refuse("proposal-dropped", "heard-by-the-loop")
	} else if err != nil {
		return err
	}
	<-ctx.Done()
	return cutcheck.ErrUnknown
}

func (s *store) Cutover(context.Context, cutcheck.Barrier) (uint64, error) {
	return 0, errors.ErrUnsupported
}

func (s *store) State() cutcheck.StateReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.StateAt(s.applied)
}

func (s *store) Close() error {
	s.inLoop(func() { s.failure = errors.New("stopped") })
	<-s.ended
	return nil
}

// takeReadys returns those that the loop has got since the last call.
func (s *store) takeReadys() (readys []raft.Ready) {
	s.mu.Lock()
	defer s.mu.Unlock()
	readys, s.readys = s.readys, nil
	return readys
}
