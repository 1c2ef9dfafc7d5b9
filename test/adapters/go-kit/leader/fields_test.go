package main

import (
	"encoding/json"
	"reflect"
	"testing"
	"time"

	"cutcheck/test/cutcheck"
)

type (
	inner struct {
		Deep   string `json:"deep"`
		Hidden string `json:"key_id"`
		Twice  int
		Tagged int `json:"Wins"`
	}
	Beside struct {
		Twice, Wins int
		*Beside
	}
	Absent struct{ Never int }
	output struct {
		inner
		*Beside
		*Absent
		KeyID   uint32 `json:"key_id"`
		Plain   string
		Secret  string `json:"-"`
		Dash    string `json:"-,"`
		Empty   string `json:",omitempty"`
		Count   uint64 `json:"count,string,omitempty"`
		When    time.Time
		private int
	}
)

// observed returns what the kit writes for the outputs of a vector.
func observed[Out any](t *testing.T, out Out) (written any) {
	t.Helper()
	answer := cutcheck.Vector(func(struct{}) (Out, error) { return out, nil })
	adapter := cutcheck.Adapter{Name: "fields", Vectors: cutcheck.Vectors{"proposal-envelope": {"decode": answer}}}
	var reply struct{ Ok struct{ Observed any } }
	if err := json.Unmarshal([]byte(answers(t, adapter, vec("decode", "{}"))[0]), &reply); err != nil {
		t.Fatal(err)
	}
	return reply.Ok.Observed
}

func TestFieldsAsEncodingJSON(t *testing.T) {
	out := output{inner{"d", "hidden", 1, 2}, &Beside{Twice: 3, Wins: 4}, nil, 7, "p", "secret", "dash", "", 9, time.Unix(0, 0).UTC(), 5}
	text, err := json.Marshal(out)
	var want any
	if err != nil || json.Unmarshal(text, &want) != nil {
		t.Fatal(err)
	}
	if got := observed(t, out); !reflect.DeepEqual(got, want) {
		t.Errorf("expected %v\n     got %v", want, got)
	}
}

func TestBytesAreHexAndListsStay(t *testing.T) {
	got, _ := json.Marshal(observed(t, struct {
		Body  []byte
		Nonce [2]byte
		Never []int
		Kept  []int `json:",omitempty"`
	}{[]byte("hi"), [2]byte{1, 255}, nil, []int{}}))
	expect(t, string(got), `{"Body":"6869","Kept":[],"Never":[],"Nonce":"01ff"}`)
}
