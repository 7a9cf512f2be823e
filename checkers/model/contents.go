package model

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"math"
	"reflect"
	"slices"
	"unicode/utf8"
)

// contents returns bytes that are the same for values of one type that hold the same,
// through pointers and in unexported fields.
func contents(v any) []byte { return new(walker).append(make([]byte, 0, 128), reflect.ValueOf(v)) }

// walker writes the contents of values.
type walker struct {
	// asJSON: a type that encodes itself is what it encodes, fields that are tagged "-" are
	// left out, empty slices and maps are as nil ones, and -0 is 0.
	asJSON bool
	path   []reflect.Value // the pointers, maps and slices that lead to the value at hand
	lossy  bool            // it has met something that JSON may not keep
	opaque bool            // it has met something that it cannot look into, such as a function
}

func (w *walker) same(a, b reflect.Value) bool {
	return bytes.Equal(w.append(nil, a), w.append(nil, b))
}

func appendNumber(b []byte, n uint64) []byte { return binary.LittleEndian.AppendUint64(b, n) }
func appendText(b []byte, s string) []byte   { return append(appendNumber(b, uint64(len(s))), s...) }

func (w *walker) append(b []byte, v reflect.Value) []byte {
	if !v.IsValid() {
		return append(b, 0)
	}
	switch w.lossy = w.lossy || !v.CanInterface(); {
	case w.asJSON && v.CanInterface() && encodesItself(v.Type()):
		if text := jsonOf(v); !borrowed(v, text) {
			return appendText(b, text)
		}
		w.lossy = true
	case v.CanInt():
		return appendNumber(b, uint64(v.Int()))
	case v.CanUint():
		return appendNumber(b, v.Uint())
	case v.CanFloat() && w.asJSON && v.Float() == 0:
		return appendNumber(b, 0)
	case v.CanFloat():
		return appendNumber(b, math.Float64bits(v.Float()))
	}
	switch v.Kind() {
	case reflect.String:
		w.lossy = w.lossy || w.asJSON && !utf8.ValidString(v.String())
		return appendText(b, v.String())
	case reflect.Array:
		return w.elements(b, v)
	case reflect.Struct:
		for i := range v.NumField() {
			if !w.asJSON || v.Type().Field(i).Tag.Get("json") != "-" {
				b = w.append(b, v.Field(i))
			}
		}
		return b
	case reflect.Map, reflect.Slice:
		if w.asJSON && v.Len() == 0 {
			return append(b, 0)
		}
	}
	if v.IsZero() { // false, or nil
		return append(b, 0)
	}
	switch b = append(b, 1); v.Kind() {
	case reflect.Interface:
		w.lossy = true
		return w.append(appendText(b, v.Elem().Type().String()), v.Elem())
	case reflect.Pointer, reflect.Map, reflect.Slice:
		return w.follow(b, v)
	}
	w.opaque = w.opaque || v.Kind() != reflect.Bool
	return b
}

// jsonOf returns "" for a value without JSON, which is then equal to nothing that was kept.
func jsonOf(v reflect.Value) string {
	p := reflect.New(v.Type())
	p.Elem().Set(v)
	text, _ := json.Marshal(p.Interface())
	return string(text)
}

// borrowed reports whether the JSON of a struct is that of a field that it embeds, such as a
// time.Time, whose promoted method knows nothing of the other fields.
func borrowed(v reflect.Value, text string) bool {
	for i := 0; v.Kind() == reflect.Struct && i < v.NumField(); i++ {
		if f := v.Field(i); v.Type().Field(i).Anonymous && f.CanInterface() && jsonOf(f) == text {
			return true
		}
	}
	return false
}

func (w *walker) elements(b []byte, v reflect.Value) []byte {
	b = appendNumber(b, uint64(v.Len()))
	for i := range v.Len() {
		b = w.append(b, v.Index(i))
	}
	return b
}

// follow writes what a pointer, a map or a slice leads to, or where that closes a cycle.
func (w *walker) follow(b []byte, v reflect.Value) []byte {
	back := slices.IndexFunc(w.path, func(p reflect.Value) bool {
		return p.Pointer() == v.Pointer() && p.Type() == v.Type() && (v.Kind() != reflect.Slice || p.Len() == v.Len())
	})
	if b = binary.AppendVarint(b, int64(back)); back >= 0 {
		return b
	}
	w.path = append(w.path, v)
	defer func() { w.path = w.path[:len(w.path)-1] }()
	switch v.Kind() {
	case reflect.Pointer:
		return w.append(b, v.Elem())
	case reflect.Slice:
		return w.elements(b, v)
	}
	entries := make([][]byte, 0, v.Len())
	for key, value := range v.Seq2() {
		entries = append(entries, w.append(w.append(nil, key), value))
	}
	slices.SortFunc(entries, bytes.Compare)
	return append(appendNumber(b, uint64(len(entries))), bytes.Join(entries, nil)...)
}
