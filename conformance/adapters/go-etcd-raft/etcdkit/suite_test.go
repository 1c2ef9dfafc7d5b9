package etcdkit

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"strings"
	"testing"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
)

// suite sends requests of the protocol to the real kit, which serves one store.
type suite struct {
	t         *testing.T
	requests  io.Writer
	replies   *bufio.Reader
	directory string
	disk      files
	store     *store
}

// newSuite has not opened its node yet.
func newSuite(t *testing.T, h habits) *suite {
	in, requests := io.Pipe()
	replies, out := io.Pipe()
	s := &suite{t: t, requests: requests, replies: bufio.NewReader(replies), directory: t.TempDir() + "/n1"}
	s.disk.storage = raft.NewMemoryStorage()
	adapter := cutcheck.Adapter{
		Leads: true,
		Open: func(start cutcheck.Start) (_ cutcheck.Store, err error) {
			s.store, err = openStore(start, &s.disk, h)
			return s.store, err
		},
	}
	served := make(chan error)
	go func() { served <- cutcheck.Serve(withInstall(adapter), in, out) }()
	t.Cleanup(func() {
		requests.Close()
		<-served
	})
	s.ask("hello", fmt.Sprintf(`{"dataRoot":%q}`, t.TempDir()), `"ok"`)
	return s
}

func withInstall(a cutcheck.Adapter) cutcheck.Adapter {
	install := func(s cutcheck.Store, args cutcheck.SnapshotInstallArgs) (cutcheck.SnapshotInstallReply, error) {
		return s.(*store).Install(args)
	}
	a.Operations = map[string]func(cutcheck.Store, json.RawMessage) (any, error){
		"snapshot.install": cutcheck.Operation(install),
	}
	return a
}

func newFollower(t *testing.T, h habits) *suite {
	s := newSuite(t, h)
	s.open(`"ok"`)
	return s
}

// newLeader leads term 2, and has its no-op at index 1.
func newLeader(t *testing.T, h habits) *suite {
	s := newFollower(t, h)
	s.ask("role", `{"is":"leader","term":"2"}`, `"ok"`)
	return s
}

// ask expects each of the texts in the reply.
func (s *suite) ask(op, args string, texts ...string) {
	s.t.Helper()
	fmt.Fprintf(s.requests, `{"id":1,"op":%q,"node":"n1","args":%s}`+"\n", op, args)
	reply, _ := s.replies.ReadString('\n')
	for _, text := range texts {
		if !strings.Contains(reply, text) {
			s.t.Fatalf("%s: expected %s in %s", op, text, reply)
		}
	}
}

func (s *suite) open(texts ...string) {
	s.t.Helper()
	s.ask("open", fmt.Sprintf(`{"directory":%q}`, s.directory), texts...)
}

func (s *suite) restart(texts ...string) {
	s.t.Helper()
	s.ask("close", `{}`, `"ok"`)
	s.open(texts...)
}

// append appends entries of term 1 from this index on.
func (s *suite) append(first int, kind string, payloads ...string) {
	s.t.Helper()
	for i, payload := range payloads {
		entry := fmt.Sprintf(`{"index":"%d","term":"1","type":%q,"data":"%x"}`, first+i, kind, payload)
		s.ask("append", `{"entries":[`+entry+`]}`, `"ok"`)
	}
}

func (s *suite) apply(to int, texts ...string) {
	s.t.Helper()
	s.ask("commit", fmt.Sprintf(`{"to":"%d"}`, to), `"ok"`)
	s.ask("apply", `{}`, texts...)
}

func (s *suite) propose(payload string) {
	s.t.Helper()
	s.ask("propose", fmt.Sprintf(`{"source":%q,"data":"%x"}`, cutcheck.CallerClientWrite, payload), `"ticket"`)
}

// admit expects that this ticket becomes the entry with that index and payload.
func (s *suite) admit(ticket string, index int, payload string) {
	s.t.Helper()
	s.ask("admit", fmt.Sprintf(`{"ticket":%q}`, ticket),
		fmt.Sprintf(`"index":"%d"`, index), fmt.Sprintf(`"data":"%x"`, payload))
}

func (s *suite) expect(got, want any) {
	s.t.Helper()
	if !reflect.DeepEqual(got, want) {
		s.t.Fatalf("expected %+v, got %+v", want, got)
	}
}

func (s *suite) expectError(err error, text string) {
	s.t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		s.t.Fatalf("expected an error with %q, got %v", text, err)
	}
}

// onlyReady expects that the loop has got one Ready since the last look.
func (s *suite) onlyReady() raft.Ready {
	s.t.Helper()
	readys := s.store.takeReadys()
	s.expect(len(readys), 1)
	return readys[0]
}

func (s *suite) savedHardState() hardState {
	saved, _, _ := s.disk.storage.InitialState()
	return decodeHardState(saved)
}
