package cutcheck

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// These have the shapes that protoc-gen-go generates.
type (
	pbPurpose int32
	pbWriter  struct {
		sizeCache  int32
		FullNodeId uint64 `json:"full_node_id,omitempty"`
	}
	pbRequest struct {
		Purpose       pbPurpose   `json:"purpose,omitempty"`
		WrappedNewDek []byte      `json:"wrapped_new_dek,omitempty"`
		Writers       []*pbWriter `json:"writers,omitempty"`
	}
	pbResponse struct {
		AppliedIndex      uint64            `json:"applied_index,omitempty"`
		CapabilitySummary []*pbWriter       `json:"capability_summary,omitempty"`
		WrappedDeksById   map[uint32][]byte `json:"wrapped_deks_by_id,omitempty"`
		Added             string            `json:"added,omitempty"`
	}
	pbServer struct{ err error }
)

func (s pbServer) RotateDEK(_ context.Context, r *pbRequest) (*pbResponse, error) {
	if r.WrappedNewDek != nil && len(r.WrappedNewDek) == 0 || r.Writers != nil && len(r.Writers) == 0 {
		panic("proto3 never delivers an empty slice")
	}
	return &pbResponse{uint64(r.Purpose), r.Writers, map[uint32][]byte{7: r.WrappedNewDek}, "added"}, s.err
}

func TestInvoke(t *testing.T) {
	const writers = `[{"full_node_id":"18446744073709551615"}]`
	for _, c := range []struct {
		rpc, request string
		err          error
		expected     string
	}{
		{"RotateDEK", `{"purpose":2,"wrapped_new_dek":"00ff","writers":` + writers + `}`, nil,
			`{"applied_index":"2","capability_summary":` + writers + `,"wrapped_deks_by_id":{"7":"00ff"}}`},
		{"RotateDEK", `{"wrapped_new_dek":"","writers":[]}`, nil, `{"applied_index":"0","wrapped_deks_by_id":{"7":""}}`},
		{"RotateDEK", `{}`, ErrNotLeader, "refused: not-leader"},
		{"RotateDEK", `{"writers":[{"local_epoch":1}]}`, nil, "a JSON tag for RotateDEK.writers.local_epoch"},
		{"ResyncSidecar", `{}`, nil, "expected the method ResyncSidecar"},
	} {
		call := AdminCall{RPC: c.rpc}
		if err := json.Unmarshal([]byte(c.request), &call.Request); err != nil {
			t.Fatal(err)
		}
		if got := outcomeOfInvoke(pbServer{c.err}, call); !strings.Contains(got, c.expected) {
			t.Errorf("expected %s, got %s", c.expected, got)
		}
	}
}

func outcomeOfInvoke(server pbServer, call AdminCall) (outcome string) {
	defer func() {
		if broken := recover(); broken != nil {
			outcome = fmt.Sprint(broken)
		}
	}()
	result, err := Invoke(context.Background(), server, call)
	if err != nil {
		return err.Error()
	}
	text, _ := json.Marshal(encoder{}.plain(reflect.ValueOf(result.Response)))
	return string(text)
}
