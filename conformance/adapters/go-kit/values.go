package cutcheck

import (
	"encoding"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
)

// U64 is a 64-bit integer. The protocol writes it as decimal text, since JSON numbers lose their last digits.
type U64 uint64

func (n U64) MarshalJSON() ([]byte, error) { return json.Marshal(strconv.FormatUint(uint64(n), 10)) }

func (n *U64) UnmarshalJSON(raw []byte) error {
	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		return fmt.Errorf("expected a 64-bit integer as decimal text: %w", err)
	}
	value, err := strconv.ParseUint(text, 10, 64)
	*n = U64(value)
	return err
}

// Hex is a byte string. The protocol writes it as lower-case hexadecimal.
type Hex []byte

func (b Hex) MarshalJSON() ([]byte, error) { return json.Marshal(hex.EncodeToString(b)) }

func (b *Hex) UnmarshalJSON(raw []byte) error {
	var text string
	if err := json.Unmarshal(raw, &text); err != nil {
		return fmt.Errorf("expected bytes as hexadecimal text: %w", err)
	}
	value, err := hex.DecodeString(text)
	*b = value
	return err
}

// Some returns a pointer to a value, for a member that may be left out: state.Wrap = cutcheck.Some(true).
func Some[T any](value T) *T { return &value }

// Nullable is a member that may be left out, null or a value. A nil *Nullable is left out.
type Nullable[T any] struct{ Value *T }

// Null is the null of such a member.
func Null[T any]() *Nullable[T] { return &Nullable[T]{} }

// NotNull is the value of such a member.
func NotNull[T any](value T) *Nullable[T] { return &Nullable[T]{Value: &value} }

func (n Nullable[T]) MarshalJSON() ([]byte, error) {
	return json.Marshal(encoder{}.plain(reflect.ValueOf(n.Value)))
}

func (n *Nullable[T]) UnmarshalJSON(raw []byte) error { return json.Unmarshal(raw, &n.Value) }

// encoder changes messages into what JSON needs. In the outputs of vectors it also translates errors: reasons is nil elsewhere.
type encoder struct{ reasons func(error) []string }

// plain differs from encoding/json in two points that the protocol cares about: a list that was never made is [] and not null, and an empty
// list that may be left out stays. Bytes are hexadecimal, as everywhere in the protocol. In outputs a map that was never made is null.
func (e encoder) plain(value reflect.Value) any {
	if !value.IsValid() {
		return nil
	}
	if value.CanInterface() && !(value.Kind() == reflect.Pointer && value.IsNil()) {
		switch value.Interface().(type) {
		case json.Marshaler, encoding.TextMarshaler:
			return value.Interface()
		}
	}
	switch value.Kind() {
	case reflect.Pointer, reflect.Interface:
		return e.plain(value.Elem())
	case reflect.Slice, reflect.Array:
		if value.Type().Elem().Kind() == reflect.Uint8 {
			bytes := make(Hex, value.Len())
			for at := range bytes {
				bytes[at] = byte(value.Index(at).Uint())
			}
			return bytes
		}
		if errs, is := value.Interface().([]error); is && e.reasons != nil {
			reasons := []string{}
			for _, err := range errs {
				reasons = append(reasons, e.reasons(err)...)
			}
			return reasons
		}
		list := make([]any, value.Len())
		for at := range list {
			list[at] = e.plain(value.Index(at))
		}
		return list
	case reflect.Map:
		if value.IsNil() && e.reasons != nil {
			return nil
		}
		object := map[string]any{}
		for _, key := range value.MapKeys() {
			object[fmt.Sprint(key)] = e.plain(value.MapIndex(key))
		}
		return object
	case reflect.Struct:
		object := map[string]any{}
		for _, field := range fieldsOf(value.Type()) {
			// An embedded pointer that is nil has no fields.
			if member, err := value.FieldByIndexErr(field.index); err == nil && !(field.omitEmpty && isLeftOut(member)) {
				object[field.name] = e.plain(member)
				if field.quoted {
					object[field.name] = quoted(object[field.name])
				}
			}
		}
		return object
	}
	return value.Interface()
}

func isLeftOut(member reflect.Value) bool {
	switch member.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
		return member.IsNil()
	}
	return member.IsZero()
}
