// Package checktest builds histories for the checkers' tests, from a compact notation ([Parse]) or at
// random ([Small], [Crashed], [Weak], [Gathering], [Load]). [Oracle] tries every order of a few
// operations.
package checktest

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// Told is a history in the notation, put into words only where a test fails.
type Told []history.Op

func (t Told) String() string { return Notation(t) }

// Histories of sets and banks are written as words like
//
//	+1@1-2      an add of 1, called at 1, ok at 2; "!" failed, "?" unknown
//	[1,2]@3-4   a read of all that saw 1 and 2
//
// "/k" at the end is the key. Operations stand in the order of their calls.
var collectionWord = regexp.MustCompile(`^(\+(\d+)|\[([-\d,]*)\])@(\d+)(?:-(\d+))?([!?]?)(?:/(\d+))?$`)

// ParseCollection reads a history of a set or a list.
func ParseCollection(t testing.TB, text string) *history.History {
	t.Helper()
	h := &history.History{Keys: []string{"k0", "k1"}}
	number := func(s string) (n int64) {
		_, _ = fmt.Sscan(s, &n)
		return n
	}
	for i, w := range strings.Fields(text) {
		m := collectionWord.FindStringSubmatch(w)
		require.NotNil(t, m, "not in the notation: %q", w)
		o := history.Op{F: history.ReadAll, Call: number(m[4]), Return: number(m[5]), Process: int32(i), Key: int32(number(m[7])),
			Arg: history.Nil, Arg2: history.Nil, Out: history.Nil, Outcome: map[string]history.Outcome{"": history.OK, "!": history.Fail, "?": history.Info}[m[6]]}
		if m[5] == "" {
			o.Return = history.Never
		}
		if m[2] != "" {
			o.F, o.Arg = history.Add, history.Value(number(m[2]))
		} else {
			l := history.List{}
			for _, e := range strings.Split(m[3], ",") {
				if e != "" {
					l = append(l, history.Value(number(e)))
				}
			}
			o.Out = history.Value(len(h.Lists))
			h.Lists = append(h.Lists, l)
		}
		h.Ops = append(h.Ops, o)
	}
	return h
}

// Tried makes operations that follow each other, the first n of them of unknown
// outcome.
func Tried(n int, op func(i int) history.Op, reads ...history.Op) *history.History {
	var ops []history.Op
	for i := range n {
		ops = append(ops, op(i))
	}
	h := InTurn(append(ops, reads...)...)
	for i := range n {
		h.Ops[i].Outcome, h.Ops[i].Process, h.Ops[i].Out = history.Info, int32(100+i), history.Nil
	}
	return h
}

// Histories of one key are written in the tests as words like
//
//	w1@2-5     a write of 1, called at 2, ok at 5
//	w1@2-5!    the same, failed
//	w1@2?      the same, outcome unknown
//	r1@2-5     a read that saw 1; rnil: absent
//	c1>2@2-5   a compare-and-set from 1 to 2; failed and having seen 3: c1>2=3@2-5!
//	d@2-5      a delete
//	a@2-5 l@2-5  acquire and release
//
// Each word is a process of its own. A "/k" at its end is the key, 0 if there
// is none, "#n" after that the node, and ":p" after that the process.
var word = regexp.MustCompile(`^([wrcdal])(nil|-?\d+)?(?:>(-?\d+))?(?:=(-?\d+|absent|other))?@(\d+)(?:-(\d+))?([!?]?)(?:/(\d+))?(?:#(\d+))?(?::(\d+))?$`)

// Parse reads a history in the notation.
func Parse(t testing.TB, text string) *history.History {
	t.Helper()
	h := &history.History{Errors: []string{""}}
	number := func(s string) int64 {
		if s == "" {
			return 0
		}
		n, err := strconv.ParseInt(s, 10, 64)
		require.NoError(t, err)
		return n
	}
	value := func(s string) history.Value {
		switch s {
		case "", "nil":
			return history.Nil
		case "absent":
			return history.Absent
		case "other":
			return history.Other
		}
		return history.Value(number(s))
	}
	for i, w := range strings.Fields(text) {
		m := word.FindStringSubmatch(w)
		require.NotNil(t, m, "not in the notation: %q", w)
		o := history.Op{
			F:       map[string]history.F{"w": history.Write, "r": history.Read, "c": history.CAS, "d": history.Delete, "a": history.Acquire, "l": history.Release}[m[1]],
			Call:    number(m[5]),
			Return:  number(m[6]),
			Outcome: map[string]history.Outcome{"": history.OK, "!": history.Fail, "?": history.Info}[m[7]],
			Process: int32(i),
			Key:     int32(number(m[8])),
			Node:    int16(number(m[9])),
			Arg:     value(m[2]),
			Arg2:    value(m[3]),
			Out:     value(m[4]),
		}
		if o.F == history.Read {
			o.Arg, o.Out = history.Nil, value(m[2])
		}
		if m[10] != "" {
			o.Process = int32(number(m[10]))
		}
		if m[6] == "" {
			o.Return = history.Never
		}
		for len(h.Keys) <= int(o.Key) {
			h.Keys = append(h.Keys, fmt.Sprintf("k%d", len(h.Keys)))
		}
		h.Ops = append(h.Ops, o)
	}
	return h
}

// Notation is the reverse of parse, for messages of failing tests.
func Notation(ops []history.Op) string {
	var words []string
	for _, o := range ops {
		w := ""
		switch o.F {
		case history.Read:
			w = "r" + o.Out.String()
		case history.Write:
			w = "w" + o.Arg.String()
		case history.CAS:
			w = "c" + o.Arg.String() + ">" + o.Arg2.String()
			if o.Out != history.Nil {
				w += "=" + o.Out.String()
			}
		case history.Delete:
			w = "d"
		default:
			w = o.F.String()
		}
		w += fmt.Sprintf("@%d", o.Call)
		if o.Return != history.Never {
			w += fmt.Sprintf("-%d", o.Return)
		}
		w += map[history.Outcome]string{history.OK: "", history.Fail: "!", history.Info: "?"}[o.Outcome]
		w += fmt.Sprintf("/%d:%d", o.Key, o.Process)
		words = append(words, w)
	}
	return strings.Join(words, " ")
}

// Whole returns all operations as those of one key.
func Whole(h *history.History) view.View { return view.View{Ops: h.Ops} }

// ValuePtr returns a value for Options.Initial.
func ValuePtr(v history.Value) *history.Value { return &v }

// InTurn makes a history of operations that follow each other.
func InTurn(ops ...history.Op) *history.History {
	h := &history.History{Keys: []string{"a", "b"}, Ops: ops}
	for i := range ops {
		ops[i].Call, ops[i].Return, ops[i].Outcome = int64(10*i+1), int64(10*i+5), history.OK
	}
	return h
}
