package model

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math"
	"reflect"
	"slices"
)

// contents returns bytes that are the same for values of one type that hold the same,
// through pointers and in unexported fields. Empty slices and maps are as nil ones.
func contents(v any) []byte { return new(walker).append(make([]byte, 0, 128), reflect.ValueOf(v)) }

// walker writes the contents of values.
type walker struct {
	// asJSON: a type that encodes itself is what it encodes, and fields that are tagged "-"
	// are left out.
	asJSON bool
	path   []reflect.Value // the pointers and maps that lead to the value at hand
}

func appendNumber(b []byte, n uint64) []byte { return binary.LittleEndian.AppendUint64(b, n) }
func appendText(b []byte, s string) []byte   { return append(appendNumber(b, uint64(len(s))), s...) }

func (w *walker) append(b []byte, v reflect.Value) []byte {
	switch {
	case !v.IsValid():
		return append(b, 0)
	case w.asJSON && v.CanInterface() && encodesItself(v.Type()):
		p := reflect.New(v.Type())
		p.Elem().Set(v)
		text, _ := json.Marshal(p.Interface()) // without one it is equal to nothing that was kept
		return appendText(b, string(text))
	case v.CanInt():
		return appendNumber(b, uint64(v.Int()))
	case v.CanUint():
		return appendNumber(b, v.Uint())
	case v.CanFloat():
		return appendNumber(b, math.Float64bits(v.Float()))
	}
	switch v.Kind() {
	case reflect.String:
		return appendText(b, v.String())
	case reflect.Slice, reflect.Array:
		b = appendNumber(b, uint64(v.Len()))
		for i := range v.Len() {
			b = w.append(b, v.Index(i))
		}
		return b
	case reflect.Struct:
		for i := range v.NumField() {
			if !w.asJSON || v.Type().Field(i).Tag.Get("json") != "-" {
				b = w.append(b, v.Field(i))
			}
		}
		return b
	case reflect.Map:
		return w.follow(b, v)
	}
	if v.IsZero() { // false, or nil
		return append(b, 0)
	}
	switch b = append(b, 1); v.Kind() {
	case reflect.Interface:
		return w.append(appendText(b, v.Elem().Type().String()), v.Elem())
	case reflect.Pointer:
		return w.follow(b, v)
	}
	return b
}

// follow writes what a pointer or a map leads to, unless that closes a cycle.
func (w *walker) follow(b []byte, v reflect.Value) []byte {
	if slices.ContainsFunc(w.path, func(p reflect.Value) bool { return p.Pointer() == v.Pointer() && p.Type() == v.Type() }) {
		return b
	}
	w.path = append(w.path, v)
	defer func() { w.path = w.path[:len(w.path)-1] }()
	if v.Kind() == reflect.Pointer {
		return w.append(b, v.Elem())
	}
	entries := make([][]byte, 0, v.Len())
	for key, value := range v.Seq2() {
		entries = append(entries, w.append(w.append(nil, key), value))
	}
	slices.SortFunc(entries, bytes.Compare)
	return append(appendNumber(b, uint64(len(entries))), bytes.Join(entries, nil)...)
}
