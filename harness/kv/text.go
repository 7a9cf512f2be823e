package kv

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// This file encodes stored values: an integer as decimal text, and a list as a JSON array.

// Decode parses a stored number or list. For a list, the result list is not nil.
func Decode(text string) (value history.Value, list history.List, err error) {
	if strings.HasPrefix(text, "[") {
		list, err = DecodeList(text)
		return history.Nil, list, err
	}
	value, err = DecodeNumber(text)
	return value, nil, err
}

func garbled(text string) error {
	return fmt.Errorf("%w: %q", harness.ErrGarbled, text)
}

// DecodeNumber parses a stored number. The error wraps [harness.ErrGarbled].
func DecodeNumber(text string) (history.Value, error) {
	v, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if err == nil && history.Value(v) == history.Nil {
		err = strconv.ErrRange
	}
	if err != nil {
		return history.Nil, garbled(text)
	}
	return history.Value(v), nil
}

// DecodeList parses a stored list. The empty text of an absent key yields an empty list.
func DecodeList(text string) (history.List, error) {
	list := history.List{}
	if text == "" || text == "[]" {
		return list, nil
	}
	inner, opened := strings.CutPrefix(text, "[")
	inner, closed := strings.CutSuffix(inner, "]")
	if !opened || !closed {
		return nil, garbled(text)
	}
	for word := range strings.SplitSeq(inner, ",") {
		v, err := DecodeNumber(word)
		if err != nil {
			return nil, err
		}
		list = append(list, v)
	}
	return list, nil
}

// EncodeList returns the array that stands for several numbers.
func EncodeList(list history.List) string {
	b := []byte{'['}
	for i, v := range list {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(b, v.String()...)
	}
	return string(append(b, ']'))
}

// Held sets r from a stored text. "" is an absent key, and a text that no client can have written is [history.Garbage].
// See also [HeldFor].
func Held(r *harness.Replica, text string) {
	if r.Present = text != ""; !r.Present {
		r.Value = history.Nil
		return
	}
	value, list, err := Decode(text)
	switch {
	case err != nil:
		r.Value = history.Garbage
	case list != nil:
		r.Value, r.Values = 0, list
	default:
		r.Value = value
	}
}
