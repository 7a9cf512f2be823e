package exchange

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/history/exchange/internal/foreign"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// ignoredValues has, for each function, the first value of an ok operation that the history omits.
type ignoredValues []ignoredValue

type ignoredValue struct {
	f       history.F
	part    string // "arguments" or "results"
	example string
	line    int
}

// workloadFields have no role, but are read from [foreign.Event.Whole].
var workloadFields = []string{
	"query", "seek-to-beginning?", "rebalance-log", ednModel, ednExpiring, partialContextField, foundAbsentField,
}

// note records the values of an ok operation for which its function has no place.
func (v *ignoredValues) note(e *foreign.Event, p *pending) {
	var argument, result bool
	switch p.op.F {
	case history.Acquire, history.Release, history.Delete:
		argument = !isZero(p.asked) && !p.asked.Equal(e.Value)
		result = !e.Value.IsNil() && (len(e.Value.Items) > 0 || !acknowledges(e.Value, foreign.Datum{}))
	case history.Read, history.ReadAll, history.Dequeue, history.Pop, history.Generate:
		// Some tools copy the result into the invocation.
		argument = !isZero(p.asked) && !p.asked.Equal(e.Value)
	default:
		// An acknowledgement may carry data, such as {:version 3}.
		result = len(e.Value.Items) > 0 && !answers(p.op.F) && acknowledges(e.Value, p.asked)
	}
	if argument {
		v.add(p.op.F, "arguments", p.asked, p.line)
	}
	if result {
		v.add(p.op.F, "results", e.Value, e.Line)
	}
}

func (v *ignoredValues) add(f history.F, part string, example foreign.Datum, line int) {
	known := slices.ContainsFunc(*v, func(other ignoredValue) bool { return other.f == f && other.part == part })
	if !known {
		*v = append(*v, ignoredValue{f, part, example.String(), line})
	}
}

// describe returns a phrase for each kind of value, and one for the unknown fields of the file.
func (v ignoredValues) describe(unknownFields []string) (phrases []string) {
	for _, value := range v {
		phrase := fmt.Sprintf("the %s of %v, such as %s on line %d", value.part, value.f, value.example, value.line)
		if value.f == history.Acquire || value.f == history.Release {
			phrase += ": fencing tokens, owners and lock names in values are not checked"
		}
		phrases = append(phrases, phrase)
	}
	var names []string
	for _, name := range unknownFields {
		if !slices.Contains(workloadFields, strings.ToLower(name)) && !foreign.IsFinalMark(name) {
			names = append(names, strconv.Quote(foreign.Short(name)))
		}
	}
	if len(names) > 0 {
		phrases = append(phrases, textfmt.Plural(len(names), "field")+": "+textfmt.Clip(textfmt.List(names), 200))
	}
	return phrases
}
