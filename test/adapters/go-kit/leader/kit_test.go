package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"strings"
	"testing"

	"cutcheck/test/cutcheck"
)

var (
	errShort  = errors.New("short")
	errMarked = errors.New("marked")
)

// answers returns the reply to each request, without its id.
func answers(t *testing.T, a cutcheck.Adapter, requests ...string) []string {
	t.Helper()
	var in strings.Builder
	for id, request := range requests {
		fmt.Fprintf(&in, "{\"id\":%d,%s}\n", id, request)
	}
	var out bytes.Buffer
	if err := cutcheck.Serve(a, strings.NewReader(in.String()), &out); err != nil {
		t.Fatal(err)
	}
	replies := []string{}
	for id, line := range strings.Split(strings.TrimSpace(out.String()), "\n") {
		var reply map[string]json.RawMessage
		if err := json.Unmarshal([]byte(line), &reply); err != nil || string(reply["id"]) != fmt.Sprint(id) || len(reply) != 2 {
			t.Fatalf("expected one outcome for request %d, got %s", id, line)
		}
		delete(reply, "id")
		text, _ := json.Marshal(reply)
		replies = append(replies, string(text))
	}
	return replies
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("expected %s\n     got %s", want, got)
	}
}

func vec(group, input string) string {
	return `"op":"vec","args":{"format":"proposal-envelope","group":"` + group + `","input":` + input + `}`
}

func TestVectors(t *testing.T) {
	type input struct {
		EntryData cutcheck.Hex `json:"entry_data"`
	}
	type output struct {
		ID      cutcheck.U64 `json:"proposal_id"`
		Payload cutcheck.Hex `json:"payload"`
	}
	adapter := cutcheck.Adapter{
		Name:    "codec",
		Reasons: cutcheck.Reasons{errShort: "too-short"},
		Vectors: cutcheck.Vectors{"proposal-envelope": {"decode": cutcheck.Vector(func(in input) (output, error) {
			switch len(in.EntryData) {
			case 0:
				return output{}, errors.New("an error that nobody has named")
			case 1:
				return output{}, fmt.Errorf("byte %d: %w", in.EntryData[0], errShort)
			}
			id, payload, _ := splitProposal(in.EntryData)
			_ = payload[0] // a panic where there is none
			return output{cutcheck.U64(id), payload}, nil
		})}},
	}
	got := answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`,
		vec("decode", `{"entry_data":"01ffffffffffffffff61"}`), vec("decode", `{"entry_data":"01"}`), vec("decode", `{"entry_data":""}`),
		vec("decode", `{"entry_data":"010000000000000000"}`), vec("decode", `{"entry_data":7}`), vec("encode", `{}`),
		`"op":"open","node":"n1","args":{}`, `"op":"no-such","args":{}`, `"op":"bye","args":{}`)
	for at, want := range []string{
		`"formats":{"proposal-envelope":["codec"]}`, `{"ok":{"observed":{"payload":"61","proposal_id":"18446744073709551615"},"result":"valid"}}`,
		`{"ok":{"reasons":["too-short"],"result":"invalid"}}`, `add the error to Reasons`,
		`{"fault":{"message":"panic: runtime error: index out of range`, `the struct does not fit the input`, `{"unsupported":{"what":"proposal-envelope/encode"}}`,
		`{"unsupported":{"what":"open"}}`, `{"unsupported":{"what":"no-such"}}`, `{"ok":{}}`,
	} {
		expect(t, got[at], want)
	}
}

// broken is a store that fails in one way each.
type broken struct {
	*store
	err error
}

func (b *broken) Apply(uint64, cutcheck.Give) error { return b.err }

func TestErrorsOfAStore(t *testing.T) {
	fatal := cutcheck.Catch(func() { log.Fatalf("entry %d is damaged", 7) })
	for _, one := range []struct {
		err  error
		want string
	}{
		{fmt.Errorf("entry: %w", errShort), `{"halted":{"detail":"entry: short","index":"1","reasons":["envelope-too-short"],"results":[]}}`},
		{cutcheck.Ordinary(errShort), `"results":[{"index":"1","outcome":"skip","refused":["envelope-too-short"]}]`},
		{fatal, `"reasons":["raft-unwrap-failed"]`},
		{fmt.Errorf("%w", errMarked), `"reasons":["key-not-loaded"]`},
		{errors.New("unheard of"), `"fault":{"message":"apply: entry 1: unheard of (if this is a refusal`},
		{fmt.Errorf("%w: the queue was full", cutcheck.ErrUnknown), `{"unknown":{"detail":"entry 1: the outcome of the proposal is unknown: the queue was full"}}`},
	} {
		adapter := cutcheck.Adapter{
			Open: func(start cutcheck.Start) (cutcheck.Store, error) {
				s, err := open(start)
				return &broken{s.(*store), one.err}, err
			},
			Reasons: cutcheck.Reasons{errShort: "envelope-too-short", cutcheck.ErrFatal: "raft-unwrap-failed"},
			// As a library with marks of its own compares errors.
			Is: func(err, target error) bool {
				return errors.Is(err, target) || errors.Is(err, errMarked) && target == errShort
			},
		}
		if errors.Is(one.err, errMarked) {
			adapter.Reasons = cutcheck.Reasons{errShort: "key-not-loaded"}
		}
		got := answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`,
			`"op":"open","node":"n1","args":{"disk":"dir","directory":"`+t.TempDir()+`","sync":false}`,
			`"op":"append","node":"n1","args":{"entries":[{"index":"1","term":"1","type":"normal","data":""}]}`,
			`"op":"commit","node":"n1","args":{"to":"1"}`, `"op":"apply","node":"n1","args":{}`)
		expect(t, got[2], `{"ok":{"last":"1"}}`)
		expect(t, got[4], one.want)
	}
}

func TestOperationsOfYourOwn(t *testing.T) {
	adapter := cutcheck.Adapter{Open: open, Operations: map[string]func(cutcheck.Store, json.RawMessage) (any, error){
		"compact": cutcheck.Operation(func(node cutcheck.Store, _ cutcheck.NoArgs) (cutcheck.CompactReply, error) {
			return cutcheck.CompactReply{Through: cutcheck.Some(node.State().Applied)}, nil
		}),
	}}
	got := answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`, `"op":"compact","node":"n1","args":{}`,
		`"op":"open","node":"n1","args":{"disk":"dir","directory":"`+t.TempDir()+`","sync":false}`, `"op":"compact","node":"n1","args":{}`)
	expect(t, got[1], "the node n1 is not open")
	expect(t, got[3], `{"ok":{"through":"0"}}`)
}

func TestALineThatIsNoRequest(t *testing.T) {
	err := cutcheck.Serve(cutcheck.Adapter{}, strings.NewReader("hello\n"), &bytes.Buffer{})
	if err == nil || strings.Contains(err.Error(), "hello") {
		t.Errorf("expected an error without the text of the line, got %v", err)
	}
}

func TestOutputs(t *testing.T) {
	type output struct {
		Kept cutcheck.U64              `json:"kept"`
		None map[string]cutcheck.Hex   `json:"none"`
		Some []cutcheck.Hex            `json:"some"`
		Each []map[string]cutcheck.U64 `json:"each"`
	}
	adapter := cutcheck.Adapter{
		Reasons: cutcheck.Reasons{errShort: "envelope-too-short"},
		ReasonsOf: func(err error) []string {
			if strings.HasPrefix(err.Error(), "code 5") {
				return []string{"key-not-loaded"}
			}
			return nil
		},
		Vectors: cutcheck.Vectors{"proposal-envelope": {
			"decode": cutcheck.Vector(func(in cutcheck.ProposalEnvelopeDecodeInput) (output, error) {
				if len(in.EntryData) == 0 {
					return output{}, errShort
				}
				return output{Kept: 7}, errors.New("code 5")
			}),
			"encode": cutcheck.Vector(func(struct{}) (cutcheck.RaftEnvelopeNonceOutput, error) {
				return cutcheck.RaftEnvelopeNonceOutput{Outcomes: []cutcheck.RaftEnvelopeNonceOutputOutcome{
					{Result: "valid", Nonce: cutcheck.Hex{1}}, {Result: "invalid", Reasons: []error{fmt.Errorf("call 2: %w", errShort)}},
				}}, nil
			}),
			"nobody-knows": cutcheck.Vector(func(struct{}) (cutcheck.RaftEnvelopeNonceOutput, error) {
				return cutcheck.RaftEnvelopeNonceOutput{Outcomes: []cutcheck.RaftEnvelopeNonceOutputOutcome{{Reasons: []error{errors.New("unheard of")}}}}, nil
			}),
		}},
	}
	got := answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`, vec("decode", `{"entry_data":"01"}`), vec("decode", `{"entry_data":""}`), vec("encode", `{}`), vec("nobody-knows", `{}`))
	expect(t, got[1], `{"ok":{"observed":{"each":[],"kept":"7","none":null,"some":[]},"reasons":["key-not-loaded"],"result":"invalid"}}`)
	expect(t, got[2], `{"ok":{"reasons":["envelope-too-short"],"result":"invalid"}}`)
	expect(t, got[3], `"outcomes":[{"nonce":"01","result":"valid"},{"reasons":["envelope-too-short"],"result":"invalid"}]`)
	expect(t, got[4], `unheard of (if this is a refusal`)
}

func TestEncodeText(t *testing.T) {
	adapter := cutcheck.Adapter{Open: open, EncodeText: func(text string) ([]byte, error) { return []byte("put k=" + text), nil }}
	got := answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`, `"op":"text.encode","node":"n1","args":{"text":"a"}`)
	expect(t, got[0], `"caps":["text.encode"]`)
	expect(t, got[1], `{"ok":{"data":"707574206b3d61"}}`)
}

// second is a store whose log begins at 2.
type second struct{ last, applied uint64 }

func (s *second) Append(entries []cutcheck.LogEntry) error {
	s.last = uint64(entries[len(entries)-1].Index)
	return nil
}

func (s *second) Apply(index uint64, give cutcheck.Give) error {
	give([]byte("a"))
	s.applied = index
	return nil
}

func (s *second) State() cutcheck.StateReply { return cutcheck.StateAt(s.applied, 2, s.last) }
func (s *second) Close() error               { return nil }

func TestALogThatBeginsLater(t *testing.T) {
	adapter := cutcheck.Adapter{
		Open:    func(cutcheck.Start) (cutcheck.Store, error) { return &second{last: 1, applied: 1}, nil },
		Declare: func(hello *cutcheck.HelloReply) { hello.FirstIndex = cutcheck.Some[cutcheck.U64](2) },
	}
	got := answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`,
		`"op":"open","node":"n1","args":{"disk":"dir","directory":"`+t.TempDir()+`","sync":false}`,
		`"op":"append","node":"n1","args":{"entries":[{"index":"2","term":"1","type":"normal","data":"61"}]}`,
		`"op":"commit","node":"n1","args":{"to":"2"}`, `"op":"apply","node":"n1","args":{}`, `"op":"state","node":"n1","args":{}`)
	expect(t, got[5], fmt.Sprintf(`"chain":"%x"`, cutcheck.Chain(make([]byte, 32), 2, []byte("a"))))
}

func TestAStoreThatCannotStartAgain(t *testing.T) {
	adapter := cutcheck.Adapter{
		Open:    func(cutcheck.Start) (cutcheck.Store, error) { return nil, errShort },
		Reasons: cutcheck.Reasons{errShort: "log-unreadable"},
		Declare: func(hello *cutcheck.HelloReply) {
			hello.Exits = map[string]string{"41": "kek-mismatch", "42": "log-unreadable"}
		},
	}
	if os.Getenv("KIT_ENDS") != "" {
		answers(t, adapter, `"op":"hello","args":{"profile":"repaired"}`, `"op":"open","node":"n1","args":{"disk":"dir","directory":"nowhere","sync":false}`)
		return
	}
	process := exec.Command(os.Args[0], "-test.run=TestAStoreThatCannotStartAgain")
	process.Env = append(os.Environ(), "KIT_ENDS=1")
	if _ = process.Run(); process.ProcessState.ExitCode() != 42 {
		t.Errorf("expected the status 42, got %d", process.ProcessState.ExitCode())
	}
}
