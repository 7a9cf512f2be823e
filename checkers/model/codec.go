package model

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// codec keeps values of a type as JSON.
//
// Package json leaves out unexported fields without a word, and operations that have lost
// their fields are all alike and all legal. So it is shown the value as one of a twin type,
// which has the same layout and exported fields only.
type codec[T any] struct{ twin reflect.Type }

func newCodec[T any]() codec[T] { return codec[T]{exported(reflect.TypeFor[T](), nil)} }

// view returns p as a pointer to the twin type.
func (c codec[T]) view(p *T) reflect.Value { return reflect.NewAt(c.twin, unsafe.Pointer(p)) }

// encode returns the JSON of a value, and an error if that is not all of it.
func (c codec[T]) encode(v T) (string, error) {
	text, err := json.Marshal(c.view(&v).Interface())
	if err != nil {
		return "", err
	}
	if back, err := c.parse(string(text)); err != nil || !c.same(v, back) {
		return "", notKept(v, text)
	}
	return string(text), nil
}

func notKept(v any, text []byte) error {
	return fmt.Errorf("%#v does not survive a round trip through JSON (%s): implement MarshalJSON and UnmarshalJSON for its type", v, text)
}

// decode returns the value of a text, which another program may have written.
func (c codec[T]) decode(text string) (T, error) {
	v, err := c.parse(text)
	if err == nil {
		err = c.faithful(v, text)
	}
	if err != nil {
		return v, fmt.Errorf("%s is not a valid %v: %w", textfmt.Clip(text, 60), reflect.TypeFor[T](), err)
	}
	return v, nil
}

// parse refuses fields that the type does not have: they are of another model.
func (c codec[T]) parse(text string) (v T, err error) {
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	err = d.Decode(c.view(&v).Interface())
	return v, err
}

// faithful returns an error if a value says more or less than the text that it was parsed from.
func (c codec[T]) faithful(v T, text string) error {
	if again, err := json.Marshal(c.view(&v).Interface()); err == nil && string(again) == text {
		return nil
	}
	var plain any
	d := json.NewDecoder(strings.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&plain); err != nil {
		return err
	}
	return lost(c.twin, plain)
}

// matches reports whether a value is the one that was recorded. It panics if they differ only
// in what JSON cannot keep, for then nobody knows.
func (c codec[T]) matches(v, recorded T) bool {
	w := walker{asJSON: true}
	if same := w.same(c.view(&v).Elem(), c.view(&recorded).Elem()); same || !w.lossy {
		return same
	}
	text, _ := json.Marshal(c.view(&v).Interface()) // without one nothing is parsed
	if back, err := c.parse(string(text)); err == nil && c.same(back, recorded) {
		panic(notKept(v, text))
	}
	return false
}

// same reports whether two values have the same contents.
func (c codec[T]) same(a, b T) bool {
	w := walker{asJSON: true}
	return w.same(c.view(&a).Elem(), c.view(&b).Elem())
}

func encodesItself(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return p.Implements(reflect.TypeFor[json.Marshaler]()) || p.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// exported returns the twin of a type, which is the type itself if it hides nothing. It does
// not look into maps, nor into a type that contains itself: within are those that contain t.
func exported(t reflect.Type, within []reflect.Type) reflect.Type {
	if encodesItself(t) || slices.Contains(within, t) {
		return t
	}
	within = append(within, t)
	switch t.Kind() {
	case reflect.Struct:
		return exportedStruct(t, within)
	case reflect.Pointer, reflect.Slice, reflect.Array:
		switch elem := exported(t.Elem(), within); {
		case elem == t.Elem():
		case t.Kind() == reflect.Pointer:
			return reflect.PointerTo(elem)
		case t.Kind() == reflect.Slice:
			return reflect.SliceOf(elem)
		default:
			return reflect.ArrayOf(t.Len(), elem)
		}
	}
	return t
}

func exportedStruct(t reflect.Type, within []reflect.Type) reflect.Type {
	fields, hides := make([]reflect.StructField, t.NumField()), false
	for i := range fields {
		f := t.Field(i)
		tag := f.Tag.Get("json")
		if tag == "" || tag[0] == ',' {
			tag = f.Name + tag
		}
		fields[i] = reflect.StructField{Name: "F" + strconv.Itoa(i), Type: exported(f.Type, within), Tag: reflect.StructTag("json:" + strconv.Quote(tag))}
		if !f.IsExported() && f.Name != "_" && tag != "-" && !strings.Contains(tag, ",omit") {
			fields[i].Tag += " " + requiredTag + `:""`
		}
		promoted := f.Anonymous && f.Type.Kind() == reflect.Struct
		hides = hides || !f.IsExported() && !promoted || fields[i].Type != f.Type
	}
	if !hides {
		return t
	}
	return reflect.StructOf(fields)
}
