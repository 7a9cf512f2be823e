package models

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Step is one operation as a model sees it. States that it leads to are made
// once, in after, and not at every try of the search.
type Step struct {
	F     history.F
	Known bool // the outcome is ok
	// Arg and arg2 are the operation's, out is what it saw.
	Arg, Arg2, Out history.Value
	text           string       // kv: the text written, appended or read; of an open operation its input
	list           history.List // what a read of all saw
	Txn            []mop
	after          any
	Op             int // place in History.Ops
	Call, End      int64
}

// noSize is the size of states that belong to the steps.
func noSize(*Step, any) uint64 { return 0 }

// differs is the function of a failed compare-and-set that says only what the
// value was not.
const differs history.F = 255

// illegal is the function of an operation that no state explains.
const illegal history.F = 254

// Prepare turns a partition of a history into complete steps: those that say
// nothing are left out, and those of unknown outcome get their end at Never.
func Prepare(h *history.History, v view.View, m *Model, opts verdict.Options) ([]Step, error) {
	steps := make([]Step, 0, v.Len())
	for i, n := 0, v.Len(); i < n; i++ {
		o := v.At(i)
		s, ok, err := m.Convert(h, o, opts)
		if err != nil {
			return nil, fmt.Errorf("operation %d of client %d at %s: %w", v.Index(i), o.Process, view.Clock(h.RecordedTime(o.Call)), err)
		}
		if !ok {
			continue
		}
		s.Op, s.Call, s.End = v.Index(i), o.Call, o.End()
		steps = append(steps, s)
	}
	if m.Infer != nil {
		m.Infer(steps)
	}
	return steps, nil
}

// Effect names what an operation does to any state: those of one effect can stand
// for each other.
type Effect struct {
	f              history.F
	arg, arg2, out history.Value
	text, more     string
}

// Effect returns what steps of one class have in common.
func (s *Step) Effect() Effect {
	e := Effect{f: s.F, arg: s.Arg, arg2: s.Arg2, out: s.Out, text: s.text}
	if s.F == history.Read {
		e.arg, e.arg2 = 0, 0
	}
	var more []byte
	for _, v := range s.list {
		more = binary.AppendVarint(more, int64(v))
	}
	for i := range s.Txn {
		if t := &s.Txn[i]; !t.Read || t.Known {
			more = binary.AppendVarint(more, int64(t.Key)<<1|int64(Truth(t.Read)))
			more = binary.AppendVarint(more, int64(t.Value))
		}
	}
	e.more = string(more)
	return e
}

// Observes says that a step changes nothing.
func (s *Step) Observes() bool {
	if s.Txn != nil {
		return !slices.ContainsFunc(s.Txn, func(t mop) bool { return !t.Read })
	}
	return s.F == history.Read || s.F == history.Poll || s.F == differs || s.F == illegal
}

// Truth returns 1 for true, and 0 for false.
func Truth(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Touched calls f for each value that a step wrote to a register or saw there;
// sure is unset where it may not have seen it.
func (s *Step) Touched(f func(at view.ValueAt, wrote, sure bool)) {
	switch {
	case s.Txn != nil:
		for _, t := range s.Txn {
			if !t.Read || t.Known {
				f(view.ValueAt{Key: t.Key, Value: t.Value}, !t.Read, true)
			}
		}
	case s.F == history.Read:
		f(view.ValueAt{Value: s.Out}, false, true)
	case s.F == history.Write:
		f(view.ValueAt{Value: s.Arg}, true, true)
	case s.F == history.CAS:
		f(view.ValueAt{Value: s.Arg}, false, s.Known)
		f(view.ValueAt{Value: s.Arg2}, true, true)
	}
}

// Tighten makes a history of registers easier to search without changing its
// verdict, by what is known of values that have one writer:
//
//   - An operation of unknown outcome of whose values nobody saw any is left out.
//     Wherever a linearization has it, nothing between it and the next write
//     depends on it. (A failed compare-and-set that says only what the value was
//     not may depend on it: with one of those in the history, nothing is left
//     out.)
//   - One of whose values one was seen that nobody else wrote must have taken
//     effect before the first that saw it had ended: that is its end then.
//
// Without this an operation of unknown outcome stays open to the end of the
// history.
func Tighten(steps []Step, initial history.Value) []Step {
	type fate struct {
		writers   int
		seen      bool
		firstSeen int64
	}
	fates := make(map[view.ValueAt]*fate)
	of := func(v view.ValueAt) *fate {
		f := fates[v]
		if f == nil {
			f = &fate{firstSeen: history.Never}
			if v.Value == initial {
				f.writers++ // somebody has written it before
			}
			fates[v] = f
		}
		return f
	}
	blind := false // there is one that says only what the value was not
	for i := range steps {
		s := &steps[i]
		blind = blind || s.F == differs
		s.Touched(func(v view.ValueAt, wrote, sure bool) {
			f := of(v)
			if wrote {
				f.writers++
				return
			}
			f.seen = true // perhaps
			if sure {
				f.firstSeen = min(f.firstSeen, s.End)
			}
		})
	}
	kept := make([]Step, 0, len(steps))
	for _, s := range steps {
		if s.Known {
			kept = append(kept, s)
			continue
		}
		seen, end := blind, history.Never
		s.Touched(func(v view.ValueAt, wrote, _ bool) {
			f := of(v)
			seen = seen || wrote && f.seen
			if wrote && f.writers == 1 {
				end = min(end, f.firstSeen)
			}
		})
		if !seen {
			continue
		}
		if end != history.Never {
			// An end before the call cannot be told to the engine. An end at
			// the call is still after the end of that read, so the verdict
			// stays the same.
			s.End = max(end, s.Call)
		}
		kept = append(kept, s)
	}
	return kept
}
