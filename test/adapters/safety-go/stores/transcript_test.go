package main

import (
	"context"
	"fmt"
	"strings"

	"example.com/store/cutcheck"
)

// The two stores of test/support/safety-transcript.ts.

func init() {
	stores["basic"] = cutcheck.NodeAdapter{Name: "basic", ProposalsOutliveTerm: true,
		Open: func(start cutcheck.NodeContext) (cutcheck.Node, error) { return basicRecorder{newRecorder(start)}, nil },
	}.With(cutcheck.Options{})
	stores["library"] = cutcheck.NodeAdapter{Name: "library",
		Open: func(start cutcheck.NodeContext) (cutcheck.Node, error) {
			return libraryRecorder{newRecorder(start)}, nil
		},
	}.With(cutcheck.Options{LateLeadership: true, DropsProposals: true, ForwardsWrites: true, ReadIndex: true})
}

type recorder struct {
	raft      *cutcheck.Raft
	callbacks []string
	applied   uint64
}

func newRecorder(start cutcheck.NodeContext) *recorder {
	return &recorder{raft: start.Raft, callbacks: []string{"open"}}
}

func (r *recorder) note(format string, values ...any) error {
	r.callbacks = append(r.callbacks, fmt.Sprintf(format, values...))
	return nil
}

func indexes(entries []cutcheck.Entry) string {
	var texts []string
	for _, entry := range entries {
		texts = append(texts, fmt.Sprint(entry.Index))
	}
	return strings.Join(texts, ",")
}

func (r *recorder) Read(string) (string, bool, error) {
	text := strings.Join(r.callbacks, "; ")
	r.callbacks = nil
	return text, true, nil
}

func (r *recorder) Apply(index uint64, _ []byte) error {
	r.applied = index
	return r.note("apply(%d)", index)
}

func (r *recorder) Restore(s cutcheck.Entry) error { return r.note("restore(%d)", s.Index) }
func (r *recorder) OnLeadership(leads bool, term uint64) {
	_ = r.note("onLeadership(%t,%d)", leads, term)
}
func (r *recorder) EnableEncryption(ctx context.Context) error {
	return r.raft.Propose(ctx, []byte("on"))
}

func (r *recorder) Write(ctx context.Context, key, value string) error {
	if key == "forward" {
		_, err := r.raft.CallLeader(ctx, []byte(value))
		return err
	}
	if err := r.raft.Barrier(ctx); err != nil {
		return err
	}
	return r.raft.Propose(ctx, []byte(value))
}

func (r *recorder) OnCall(ctx context.Context, request []byte) ([]byte, error) {
	_ = r.note("onCall")
	return request, r.raft.Propose(ctx, request)
}

type basicRecorder struct{ *recorder }

func (r basicRecorder) OnAppend(entries []cutcheck.Entry) error {
	return r.note("onAppend(%s)", indexes(entries))
}
func (r basicRecorder) Tick(ms uint32) error        { return r.note("tick(%d)", ms) }
func (basicRecorder) Digest() (string, bool, error) { return "keys 1 and 2", true, nil }
func (r basicRecorder) Snapshot() (uint64, []byte, error) {
	return r.applied, []byte("s"), r.note("snapshot")
}

type libraryRecorder struct{ *recorder }

func (r libraryRecorder) ApplyBatch(batch []cutcheck.Entry) error {
	return r.note("applyBatch(%s)", indexes(batch))
}

func (r libraryRecorder) BeginSnapshot(applied uint64) (func() (uint64, []byte, error), error) {
	persist := func() (uint64, []byte, error) { return applied, []byte("s"), r.note("persist") }
	return persist, r.note("beginSnapshot")
}
