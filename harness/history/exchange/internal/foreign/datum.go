package foreign

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Kind is the type of a datum.
type Kind uint8

const (
	KindAbsent Kind = iota
	KindNil
	KindInt    // fits 64 bits, and is not the number that means Nil
	KindNumber // any other number; text in its plainest form
	KindBool   // text
	KindText
	KindKeyword // EDN only; text without the colon
	KindList
	KindSet     // EDN only
	KindMap     // keys and values in turn
	KindOther   // of no use in a history; text as written
	KindGarbled // a string with an invalid encoding
	KindSymbol  // EDN only; also a tagged scalar
	KindJSON    // any value, as a text of JSON that need not be taken apart
)

// noNumber is the integer that histories reserve for history.Nil.
const noNumber = math.MinInt64

// Datum is a value of a foreign format, before anything is known of its
// meaning.
type Datum struct {
	Kind  Kind
	Tuple bool // a list that is tagged as a pair of key and value
	Line  int
	Num   int64
	Text  string // of a collection, its tag
	Items []Datum
}

// String returns the datum as EDN, shortened, for messages.
func (d Datum) String() string {
	switch d.Kind {
	case KindAbsent:
		return "nothing"
	case KindNil:
		return "nil"
	case KindInt:
		return strconv.FormatInt(d.Num, 10)
	case KindText:
		return strconv.Quote(Short(d.Text))
	case KindKeyword:
		return ":" + Short(d.Text)
	case KindGarbled:
		_, why := checkText([]byte(d.Text+" "), 1)
		if why == nil || hasHalfPair(d.Text) {
			return `a string with an unpaired surrogate, such as \ud800,`
		}
		return fmt.Sprintf("a string in which %v", why)
	case KindList:
		return "[" + someOf(d.Items, 3, " ") + "]"
	case KindSet:
		return "#{" + someOf(d.Items, 3, " ") + "}"
	case KindMap:
		return "{" + someOf(d.Items, 6, " ") + "}"
	}
	return Short(d.Text)
}

// Canonical returns the whole datum as a text that only equal data share, whatever the order
// of their maps and sets.
func (d Datum) Canonical() string {
	var parts []string
	for i, item := range d.Items {
		if d.Kind == KindMap && i%2 == 1 {
			parts[i/2] += " " + item.Canonical()
		} else {
			parts = append(parts, item.Canonical())
		}
	}
	switch d.Kind {
	case KindList:
		return d.tag() + "[" + strings.Join(parts, " ") + "]"
	case KindSet:
		slices.Sort(parts)
		return d.tag() + "#{" + strings.Join(slices.Compact(parts), " ") + "}"
	case KindMap:
		slices.Sort(parts)
		return d.tag() + "{" + strings.Join(parts, ", ") + "}"
	case KindText, KindGarbled:
		return strconv.Quote(d.Text)
	case KindKeyword:
		return ":" + d.Text
	}
	return cmp.Or(d.Text, d.String())
}

// tag returns what precedes a tagged collection in EDN.
func (d Datum) tag() string {
	if d.Text == "" {
		return ""
	}
	return "#" + d.Text + " "
}

// Collection reports whether the datum is a list, a set or a map.
func (d Datum) Collection() bool { return d.Kind == KindList || d.Kind == KindSet || d.Kind == KindMap }

// Identity returns the name under which [Names] interns a datum: two data of one kind are equal
// if their names are. It is false for nil and for what is no value, such as a malformed number.
func (d Datum) Identity() (name string, ok bool) {
	if d.Collection() {
		return d.Canonical(), !d.malformed()
	}
	return d.Scalar()
}

func (d Datum) malformed() bool {
	return d.Kind == KindOther || slices.ContainsFunc(d.Items, Datum.malformed)
}

func someOf(items []Datum, most int, sep string) string {
	var parts []string
	for i, e := range items {
		if i == most {
			parts = append(parts, "…")
			break
		}
		parts = append(parts, e.String())
	}
	return Short(strings.Join(parts, sep))
}

// Short truncates a text for an error message.
func Short(s string) string {
	if len(s) > 40 {
		return strings.ToValidUTF8(s[:40], "") + "…"
	}
	return s
}

// Word returns the text of a string or a keyword. Tools that know no keywords
// write them as strings, some with the colon.
func (d Datum) Word() (string, bool) {
	if d.Kind == KindText && len(d.Text) > 1 {
		return strings.TrimPrefix(d.Text, ":"), true
	}
	return d.Text, d.Kind == KindText || d.Kind == KindKeyword
}

// Equal reports whether two data are structurally equal. Maps and sets have no order.
func (d Datum) Equal(o Datum) bool {
	switch {
	case d.Kind != o.Kind || d.Num != o.Num || d.Text != o.Text:
		return false
	case d.Kind == KindMap || d.Kind == KindSet:
		return d.Canonical() == o.Canonical()
	}
	return slices.EqualFunc(d.Items, o.Items, Datum.Equal)
}

// IsNil reports whether the datum is absent or nil.
func (d Datum) IsNil() bool { return d.Kind == KindAbsent || d.Kind == KindNil }

// Scalar returns the text of a datum that holds no others.
func (d Datum) Scalar() (string, bool) {
	switch d.Kind {
	case KindInt:
		return strconv.FormatInt(d.Num, 10), true
	case KindNumber, KindBool, KindText, KindKeyword, KindSymbol:
		return d.Text, true
	}
	return "", false
}

// Get returns a map's value for a string or keyword key.
func (d Datum) Get(name string) Datum {
	if d.Kind != KindMap {
		return Datum{}
	}
	for i := 0; i+1 < len(d.Items); i += 2 {
		if w, ok := d.Items[i].Word(); ok && w == name {
			return d.Items[i+1]
		}
	}
	return Datum{}
}
