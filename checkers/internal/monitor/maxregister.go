package monitor

import (
	"cmp"
	"maps"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness/history"
)

// The max-register (Aspnes, Attiya and Censor-Hillel, JACM 2012). Values may repeat.
//
// The value of an operation is what it raised to or read. Let D(v) be the first return of an
// ok operation whose value is v or more: from then on the register holds at least v. A
// history is linearizable iff for each ok read of a value v
//
//  1. v is not below the initial value, and the read was called by D(v+1), and
//  2. v is the initial value, or a raise to v that did not fail was called by D(v).
//
// Proof. The register holds v at most until D(v+1), and only if a raise to v found it below
// v, which is by D(v). Conversely, let the raise of (2) take effect at D(v), every other ok
// raise at its return, and a read at its call or at D(v), whichever is later; at one time,
// lower values go first, and raises before reads. Each is within its interval. A read
// follows its raise, and by (1) precedes every greater one, since none of those is before
// D(v+1). Other raises of unknown outcome never happen.
//
// Leaving operations out only makes D later, so a read needs no more than the first raise
// to its value.
//
// Expected O(n log c) time with c operations in flight; memory for those and for the raises
// that can still be read. Nothing is left to the search.

type maxRegister struct {
	Input
	open inFlight
	// floor is the greatest value of what has returned, and by its operation (-1: initial).
	floor history.Value
	by    int32
	// raised are the values that meet (2). It is pruned when it has outgrown room.
	raised map[history.Value]bool
	room   int
}

// level returns the value of an operation, and whether it bears on the verdict.
func (in Input) level(i int32) (history.Value, bool) {
	o := in.op(i)
	if o.F == history.Raise {
		return o.Arg, o.Outcome != history.Fail
	}
	return in.Options.Observes(o)
}

func decideMaxRegister(in Input) Ruling {
	if _, ok := in.madeOf(history.Raise, history.Read); !ok {
		return undecided(notOfModel)
	}
	initial := in.Options.Begins()
	m := &maxRegister{Input: in, floor: initial, by: -1, raised: map[history.Value]bool{initial: true}}
	for i := range int32(in.Len()) {
		o := in.op(i)
		if read, ok := m.advance(o.Call); !ok {
			return m.unexplained(read)
		}
		v, matters := in.level(i)
		switch {
		case !matters:
			continue
		case o.F == history.Read && v < m.floor && m.by < 0:
			return in.broken(code.UnwrittenValue, []int32{i}, "%s is below the initial value %v", in.describe(i), initial)
		case o.F == history.Read && v < m.floor:
			return in.broken(code.StaleRead, []int32{m.by, i}, "%s began after %s had ended", in.describe(i), in.describe(m.by))
		case o.F == history.Raise && v <= m.floor:
			continue
		case o.F == history.Raise:
			m.raise(v)
		}
		if o.Outcome == history.OK && (v > m.floor || !m.raised[v]) { // else its return tells nothing
			m.open.push(o.Return, i)
		}
	}
	if read, ok := m.advance(history.Never); !ok {
		return m.unexplained(read)
	}
	return in.heldAt(m.instants)
}

// raise notes a value that may be read, and forgets those that nobody can read any more.
func (m *maxRegister) raise(v history.Value) {
	if m.raised[v] = true; len(m.raised) <= m.room {
		return
	}
	least := m.floor
	for _, r := range m.open {
		v, _ := m.level(r.op)
		least = min(least, v)
	}
	maps.DeleteFunc(m.raised, func(v history.Value, _ bool) bool { return v < least })
	m.room = max(m.room, 2*len(m.raised)+len(m.open))
}

// advance takes the returns before a time, up to a read that breaks (2).
func (m *maxRegister) advance(to int64) (read int32, ok bool) {
	for m.open.next() < to {
		i := m.open.pop()
		v, _ := m.level(i)
		if m.op(i).F == history.Read && !m.raised[v] {
			return i, false
		}
		if v > m.floor {
			m.floor, m.by = v, i
		}
	}
	return 0, true
}

// unexplained tells of a read that breaks (2).
func (m *maxRegister) unexplained(read int32) Ruling {
	v := m.op(read).Out
	raise, ok := firstRaises(m.Input)[v]
	if !ok {
		return m.broken(code.UnwrittenValue, []int32{read}, "%s saw a value that the register was never raised to", m.describe(read))
	}
	for i := range raise {
		if w, matters := m.level(i); matters && w > v && m.op(i).End() < m.op(raise).Call {
			return m.broken(code.NotLinearizable, []int32{i, raise, read}, "%s saw %s, which began after %s had ended", m.describe(read), m.describe(raise), m.describe(i))
		}
	}
	return m.broken(code.FutureRead, []int32{read, raise}, "%s had ended before %s", m.describe(read), m.describe(raise))
}

// firstRaises returns, by value, the first raise that did not fail.
func firstRaises(in Input) map[history.Value]int32 {
	first := make(map[history.Value]int32)
	for i := int32(in.Len()) - 1; i >= 0; i-- {
		if o := in.op(i); o.F == history.Raise && o.Outcome != history.Fail {
			first[o.Arg] = i
		}
	}
	return first
}

// instants places every operation at its call or at D of its value, whichever is later. For
// the raises that nobody needs that is as good as their return.
func (m *maxRegister) instants() (all []instant) {
	value := func(p instant) history.Value { v, _ := m.level(p.op); return v }
	for i := range int32(m.Len()) {
		if _, matters := m.level(i); matters {
			all = append(all, instant{op: i})
		}
	}
	slices.SortStableFunc(all, func(a, b instant) int {
		return cmp.Or(cmp.Compare(value(a), value(b)), cmp.Compare(m.op(b.op).F, m.op(a.op).F)) // Raise is above Read
	})
	due, next := history.Never, len(all)-1
	for k := len(all) - 1; k >= 0; k-- {
		for ; next >= 0 && value(all[next]) == value(all[k]); next-- {
			due = min(due, m.op(all[next].op).End())
		}
		all[k].at, all[k].rank = max(due, m.op(all[k].op).Call), k
	}
	return all
}

func maxRegisterNeeds(in Input) Needs {
	first := firstRaises(in)
	return func(op int32, _ []int32) []int32 {
		v, saw := in.Options.Observes(&in.Ops[op])
		if raise, ok := first[v]; saw && ok {
			return []int32{int32(in.Index(int(raise)))}
		}
		return nil
	}
}
