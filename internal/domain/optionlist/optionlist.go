// Package optionlist parses and prints the value of --with: a list of a subject's variations and options.
package optionlist

import (
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// An Entry is a variation, or an option with its value.
type Entry struct {
	Name, Value string
	HasValue    bool
}

// A List keeps the order of its entries, which stored plans record.
type List []Entry

// Parse parses a list such as "collect,snapshots=10". It does not check names or values.
func Parse(text string) (List, error) {
	words, err := textfmt.Names(text)
	if err != nil {
		return nil, err
	}
	var list List
	for _, word := range words {
		name, value, hasValue := strings.Cut(word, "=")
		list = append(list, Entry{strings.TrimSpace(name), strings.TrimSpace(value), hasValue})
	}
	return list, nil
}

// String formats the list for [Parse].
func (l List) String() string {
	words := make([]string, len(l))
	for i, e := range l {
		words[i] = e.Name
		if e.HasValue {
			words[i] += "=" + e.Value
		}
	}
	return strings.Join(words, ",")
}
