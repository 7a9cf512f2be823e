package view

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// ReplicaAt returns what a replica held of a key; nothing where it was not asked.
func ReplicaAt(row []harness.Replica, key int) harness.Replica {
	if key >= len(row) {
		return harness.Replica{}
	}
	return row[key]
}

// Sorted returns places in ascending order, each once.
func Sorted(places ...int) []int {
	slices.Sort(places)
	return slices.Compact(places)
}

// KeyText names a key for people.
func KeyText(h *history.History, k int32) string {
	if s := h.KeyName(k); s != "" {
		return fmt.Sprintf("key %q", s)
	}
	return fmt.Sprintf("key %d", k)
}

// Evidence returns what a proof rests on, for people.
func Evidence(p history.Proof) string {
	if p.Evidence == "" {
		return "no evidence"
	}
	return p.Evidence
}

// NotNumbers returns why a history of texts cannot be one of what is added up: its values
// are the texts' numbers, which mean nothing.
func NotNumbers(what string, h *history.History) string {
	for _, text := range h.Texts {
		if f, err := strconv.ParseFloat(text, 64); err == nil && f != math.Trunc(f) {
			return fmt.Sprintf("a %s holds only integers, but the history has the value %s", what, text)
		}
	}
	return fmt.Sprintf("a %s holds numbers, but the history has the value %q", what, h.Texts[0])
}

// Clock prints a time of the history: "1.204312 s".
func Clock(t int64) string {
	if t == history.Never {
		return "never"
	}
	if t == Beginning {
		return "the beginning"
	}
	if t > -1000 && t < 1000 { // histories without a clock count events
		return strconv.FormatInt(t, 10) + " ns"
	}
	return textfmt.Seconds(t, 6) + " s"
}

// Span prints a length of time.
func Span(ns int64) string { return textfmt.Span(time.Duration(ns)) }

// Describe names one operation with its time: "client 3's read of 7 (1.204000 s to
// 1.206000 s)".
func Describe(h *history.History, i int) string {
	o := &h.Ops[i]
	what := optext.Noun(h, o)
	at := func(t int64) string {
		if h.Untimed {
			return fmt.Sprint("event ", h.RecordedTime(t))
		}
		return Clock(h.RecordedTime(t))
	}
	switch o.Outcome {
	case history.Info:
		return fmt.Sprintf("client %d's %s called at %s, outcome unknown", o.Process, what, at(o.Call))
	case history.Fail:
		return fmt.Sprintf("client %d's failed %s (%s to %s)", o.Process, what, at(o.Call), at(o.Return))
	}
	return fmt.Sprintf("client %d's %s (%s to %s)", o.Process, what, at(o.Call), at(o.Return))
}

// UnknownDurations returns why the times of a history cannot be compared with a bound, or "" if they can.
func UnknownDurations(h *history.History) string {
	switch {
	case h.Untimed:
		return "the history has no times, so a time bound cannot be checked"
	case h.UnitGuessed:
		return "the unit of the times is uncertain, so a time bound cannot be checked: " +
			"end the name of their field with _ns, _us, _ms or _s"
	}
	return ""
}

// Range describes the numbers from low to high.
func Range(low, high history.Value) string {
	if low == high {
		return low.String()
	}
	return fmt.Sprintf("between %s and %s", low, high)
}
