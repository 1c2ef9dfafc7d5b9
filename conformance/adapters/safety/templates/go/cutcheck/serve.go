package cutcheck

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
)

type object = map[string]any

type hexBytes []byte

func (h hexBytes) MarshalText() ([]byte, error) { return []byte(hex.EncodeToString(h)), nil }

func (h *hexBytes) UnmarshalText(text []byte) (err error) {
	*h, err = hex.DecodeString(string(text))
	return err
}

// arguments has the fields of all operations, and those of an entry.
type arguments struct {
	DataRoot, Directory, Is, Leader, Call, Source, Key, Value, Ticket string

	Index, Term, To uint64 `json:",string"`
	Kek, Data       hexBytes
	Entries         []arguments
	Snapshot        *arguments
	Generation      *int
	Isolated        bool
	Keys            []string
	Ms              uint32
}

func (a arguments) entry() Entry { return Entry{a.Index, a.Term, a.Data} }

func (a arguments) entries() (entries []Entry) {
	for _, e := range a.Entries {
		entries = append(entries, e.entry())
	}
	return entries
}

func (e Entry) object() object {
	return object{"index": fmt.Sprint(e.Index), "term": fmt.Sprint(e.Term), "data": hexBytes(e.Data)}
}

type request struct {
	ID       json.RawMessage
	Op, Node string
	Args     arguments
}

// Main serves the store on stdin and stdout, and exits when the suite is done. What the store prints goes to stderr.
// The adapter is a NodeAdapter or an Adapter.
func Main(adapter anyAdapter) {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1) // quiesce stops the world at each step, which is slow with several threads.
	}
	stdout, err := takeStdout()
	must(err)
	k, requests, replies := &kit{Adapter: adapter.complete()}, json.NewDecoder(os.Stdin), json.NewEncoder(stdout)
	for op := ""; op != "bye"; {
		var q request
		if err := requests.Decode(&q); err == io.EOF {
			break
		} else if err != nil {
			log.Fatalf("stdin: expected a request of cutcheck (%v); start this program with cutcheck run", err)
		}
		outcome, body := k.respond(q)
		must(replies.Encode(object{"id": q.ID, outcome: body}))
		op = q.Op
	}
	os.Exit(0)
}
