package cutcheck

import (
	"encoding/hex"
	"encoding/json"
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
	Keys            []string
	Ms              uint32
}

type request struct {
	ID       json.RawMessage
	Op, Node string
	Args     arguments
}

// Main serves the store on stdin and stdout, and exits when the suite is done. What the store prints goes to stderr.
func Main(adapter NodeAdapter) {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(1) // quiesce stops the world at each step, which is slow with several threads.
	}
	stdout, err := takeStdout()
	must(err)
	k, requests, replies := &kit{NodeAdapter: adapter}, json.NewDecoder(os.Stdin), json.NewEncoder(stdout)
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
