// Package valueform defines the unusual forms in which the values of registers may be stored.
//
// A history has only numbers. The name of a key says how they are stored, so every client and every inspection of a
// replica can decode them without shared state.
package valueform

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A Form is a way to store the numbers of a key.
type Form string

const (
	// Empty stores 0 as a value without bytes.
	Empty Form = "empty"
	// Control stores each ASCII character, including NUL and the line breaks, before each number.
	Control Form = "control"
	// Binary stores each of the 256 bytes before each number, which is not valid UTF-8.
	Binary Form = "binary"
	// Padded stores the padding of a large value before its number, so that a truncated value is garbled.
	Padded Form = "padded"
)

var names = []string{string(Empty), string(Control), string(Binary), string(Padded)}

// EmptyText is what drivers return for an empty value.
const EmptyText = `""`

// Receipt is the output of a write by a client that heeds the form of its key. Other clients store plain numbers, which
// would pass any test of forms. The runner notes the receipt, and removes it from the history.
const Receipt = -1

// allBytes has each byte once, in ascending order.
var allBytes = func() string {
	all := make([]byte, 256)
	for i := range all {
		all[i] = byte(i)
	}
	return string(all)
}()

// Parse parses a list such as "empty,binary".
func Parse(list string) (forms []Form, err error) {
	for name := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' || r == ' ' }) {
		if !slices.Contains(names, name) {
			return nil, textfmt.Unknown("form of values", name, names)
		}
		forms = append(forms, Form(name))
	}
	return forms, nil
}

// Suffix ends the names of the keys that have the form.
func (f Form) Suffix() string { return "-as-" + string(f) }

// Has reports whether a key has the form.
func (f Form) Has(key string) bool { return strings.HasSuffix(key, f.Suffix()) }

// InForm reports whether a key has some form.
func InForm(key string) bool { return Empty.Has(key) || Padded.Has(key) || Prefix(key) != "" }

// Prefix returns what is stored before each number of a key.
func Prefix(key string) string {
	switch {
	case Control.Has(key):
		return allBytes[:utf8.RuneSelf]
	case Binary.Has(key):
		return allBytes
	}
	return ""
}

// Plain returns a stored text of a key as a decimal number. A text that is not in the key's form stays as it is.
func Plain(key, text string) string {
	if Empty.Has(key) && text == EmptyText {
		return "0"
	}

	prefix := Prefix(key)
	if number, ok := strings.CutPrefix(strings.TrimLeft(text, " "), prefix); ok && prefix != "" && number != "" {
		return number
	}
	return text
}
