// This adapter lets the reference answer each vector, and passes input and answer through the kit's types. It conforms
// only if those types can hold them. The test writes groups.go, which calls relay for every group.
package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"reflect"
	"strings"

	"example.com/adapter/cutcheck"
)

var (
	vectors  = cutcheck.Vectors{}
	requests *json.Encoder
	replies  *json.Decoder
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func ask[Ok any](request any) Ok {
	var reply struct{ Ok *Ok }
	check(requests.Encode(request))
	check(replies.Decode(&reply))
	return *reply.Ok
}

func main() {
	reference := exec.Command(os.Args[1], os.Args[2:]...)
	requests, replies = json.NewEncoder(must(reference.StdinPipe())), json.NewDecoder(must(reference.StdoutPipe()))
	check(reference.Start())
	stdin := bufio.NewReader(os.Stdin)
	hello := must(stdin.ReadBytes('\n'))
	declared := ask[cutcheck.HelloReply](json.RawMessage(hello))
	adapter := cutcheck.Adapter{Name: "relay", Vectors: vectors, Declare: func(own *cutcheck.HelloReply) {
		own.Level, own.Choices = "L1", declared.Choices
	}}
	check(cutcheck.Serve(adapter, io.MultiReader(bytes.NewReader(hello), stdin), os.Stdout))
}

type answer struct {
	Result   string
	Reasons  []string
	Observed json.RawMessage
}

func relay[In, Out any](format, group string) {
	if vectors[format] == nil {
		vectors[format] = map[string]func(json.RawMessage) (any, error){}
	}
	vectors[format][group] = func(input json.RawMessage) (any, error) {
		return cutcheck.Vector(func(in In) (out Out, err error) {
			strict := json.NewDecoder(bytes.NewReader(input))
			strict.DisallowUnknownFields()
			check(strict.Decode(&in))
			args := cutcheck.VecArgs{Format: format, Group: group, Input: input}
			reply := ask[answer](map[string]any{"id": 1, "op": "vec", "args": args})
			fill(reflect.ValueOf(&out).Elem(), reply.Observed)
			if len(reply.Reasons) > 0 {
				err = &cutcheck.Refusal{Reasons: reply.Reasons}
			}
			switch reply.Result {
			case "halt":
				err = cutcheck.Halt(err)
			case "skip":
				err = cutcheck.ErrSkipped
			}
			return out, err
		})(input)
	}
}

func decode[T any](raw json.RawMessage) (value T) {
	check(json.Unmarshal(raw, &value))
	return value
}

// fill is json.Unmarshal, except that it makes errors of reasons, and keeps the null of a Nullable.
func fill(value reflect.Value, raw json.RawMessage) {
	_, decodesItself := value.Addr().Interface().(json.Unmarshaler)
	switch kind := value.Kind(); {
	case raw == nil, string(raw) == "null" && !strings.Contains(value.Type().String(), "Nullable"):
	case value.Type().Name() == "error":
		value.Set(reflect.ValueOf(cutcheck.Refuse(decode[string](raw))))
	case kind == reflect.Pointer:
		value.Set(reflect.New(value.Type().Elem()))
		fill(value.Elem(), raw)
	case kind == reflect.Slice && !decodesItself:
		items := decode[[]json.RawMessage](raw)
		value.Set(reflect.MakeSlice(value.Type(), len(items), len(items)))
		for at, item := range items {
			fill(value.Index(at), item)
		}
	case kind == reflect.Struct && !decodesItself:
		fields := decode[map[string]json.RawMessage](raw)
		for at := 0; at < value.NumField(); at++ {
			name, _, _ := strings.Cut(value.Type().Field(at).Tag.Get("json"), ",")
			fill(value.Field(at), fields[name])
		}
	default:
		check(json.Unmarshal(raw, value.Addr().Interface()))
	}
}
