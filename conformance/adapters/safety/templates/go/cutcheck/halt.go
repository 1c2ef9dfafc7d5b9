package cutcheck

import (
	"fmt"
	"reflect"
	"runtime"
	"strings"
)

// A halt is an error or a panic of the store, on its way to the reply. Only a panic has a trace.
type halt struct {
	reason   any
	panicked bool
	trace    string
}

func (h *halt) Error() string { return PanicText(h.reason) }

// A contractError is a mistake of the adapter. It ends the run, and is no verdict on the store.
type contractError string

func (e contractError) Error() string { return string(e) }

func (h *halt) breaksContract() bool {
	_, breaks := h.reason.(contractError)
	return breaks
}

// PanicText describes what recover has returned. Loggers such as logrus panic with their entry, a struct full of
// pointers. Of that it gives the message, and the error that was attached to it.
func PanicText(reason any) string {
	switch reason.(type) {
	case error, fmt.Stringer:
		return fmt.Sprint(reason)
	}
	value := reflect.Indirect(reflect.ValueOf(reason))
	if value.Kind() != reflect.Struct {
		return fmt.Sprint(reason)
	}
	message := fieldOf(value, "Message")
	if message.Kind() != reflect.String {
		return fmt.Sprintf("%s%+v", value.Type(), value)
	}
	if data := fieldOf(value, "Data"); data.Kind() == reflect.Map && data.Type().Key() == reflect.TypeOf("") {
		if err := data.MapIndex(reflect.ValueOf("error")); err.IsValid() {
			return fmt.Sprintf("%s: %v", message, err)
		}
	}
	return message.String()
}

// fieldOf is the zero Value if the struct has no such field, or only behind a nil pointer.
func fieldOf(value reflect.Value, name string) (field reflect.Value) {
	if declared, has := value.Type().FieldByName(name); has {
		field, _ = value.FieldByIndexErr(declared.Index)
	}
	return field
}

// must turns an error of the store into a halt.
func must(err error) {
	if err != nil {
		panic(&halt{reason: err})
	}
}

// catch runs the work, and returns its halt or nil.
func catch(work func()) (caught *halt) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *halt:
			caught = reason
		default:
			caught = &halt{reason, true, trace()}
		}
	}()
	work()
	return nil
}

// kitPrefix begins the names of the kit's functions in a stack.
var kitPrefix = reflect.TypeOf(halt{}).PkgPath() + "."

// trace is the stack of a panic, without the frames of the kit and the runtime.
func trace() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	var lines []string
	for {
		frame, more := frames.Next()
		if strings.HasSuffix(frame.Function, ".(*kit).respond") {
			more = false
		}
		if !strings.HasPrefix(frame.Function, "runtime.") && !strings.HasPrefix(frame.Function, kitPrefix) {
			lines = append(lines, fmt.Sprintf("at %s (%s:%d)", frame.Function, frame.File, frame.Line))
		}
		if !more {
			return strings.Join(lines, "\n")
		}
	}
}

// withTrace adds the trace to the body of a reply.
func (h *halt) withTrace(body object) object {
	if h.trace != "" {
		body["trace"] = h.trace
	}
	return body
}

// guard runs code of this node, and passes its halt on. A node that has panicked may hold a lock for ever.
func (r *Raft) guard(work func()) {
	if caught := catch(work); caught != nil {
		r.kit.locked(func() { r.panicked = r.panicked || caught.panicked })
		panic(caught)
	}
}

// spawn runs code of a node on its own goroutine. The next reply reports its halt, unless the node has crashed.
func (k *kit) spawn(r *Raft, work func()) {
	go func() {
		if caught := catch(func() { r.guard(work) }); caught != nil {
			k.locked(func() {
				if !r.closed && k.halted == nil {
					k.halted = caught
				}
			})
		}
	}()
}
