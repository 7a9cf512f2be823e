package model

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// requiredTag marks the fields of a twin that are unexported and always written. JSON without
// one was made by json.Marshal of the original type, and has lost it.
const requiredTag = "required"

// lost returns an error if package json, which has accepted a text as a t, has made up or
// dropped a part of it. v is the text, decoded as any with its numbers as json.Number.
func lost(t reflect.Type, v any) error {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return nil
	}
	if t.Kind() == reflect.Pointer {
		return lost(t.Elem(), v)
	}
	switch v := v.(type) {
	case json.Number:
		f, _ := v.Float64()
		if whole := !strings.ContainsAny(v.String(), ".eE"); whole && t.Kind() == reflect.Interface && strconv.FormatFloat(f, 'f', -1, 64) != v.String() {
			return fmt.Errorf("%v would be rounded in an interface value", v)
		}
	case []any:
		if t.Kind() == reflect.Array && len(v) != t.Len() {
			return fmt.Errorf("it has %d elements for an array of %d", len(v), t.Len())
		}
		return lostElements(t, v)
	case map[string]any:
		names := slices.Sorted(maps.Keys(v))
		values := make([]any, len(names))
		for i, name := range names {
			values[i] = v[name]
		}
		if t.Kind() == reflect.Struct {
			return lostFields(t, names, values)
		}
		return lostElements(t, values)
	}
	return nil
}

func lostElements(t reflect.Type, elements []any) (err error) {
	if k := t.Kind(); k == reflect.Slice || k == reflect.Array || k == reflect.Map {
		t = t.Elem()
	}
	for _, e := range elements {
		err = cmp.Or(err, lost(t, e))
	}
	return err
}

func lostFields(t reflect.Type, names []string, values []any) (err error) {
	for _, f := range reflect.VisibleFields(t) {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		name = cmp.Or(name, f.Name)
		i := slices.IndexFunc(names, func(s string) bool { return strings.EqualFold(s, name) })
		if i = max(i, slices.Index(names, name)); i >= 0 {
			err = cmp.Or(err, lost(f.Type, values[i]))
		} else if _, required := f.Tag.Lookup(requiredTag); required {
			return fmt.Errorf("it lacks the field %s, which json.Marshal writes only if it is exported", name)
		}
	}
	return err
}
