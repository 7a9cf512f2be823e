package anomalies

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

var setAnomalies = []anomaly{
	{"lost element", claims{checkers.NoLostElements, checkers.MonotonicReads}, loseElement},
	{"phantom element", claims{checkers.NoPhantoms}, editList(1, func(l history.List) history.List {
		return append(l, unwritten)
	})},
	{"stale read", claims{checkers.Linearizable}, missAddition},
}

var listAnomalies = []anomaly{
	{"duplicate element", claims{checkers.NoDuplicates}, editList(1, func(l history.List) history.List {
		return append(l, l[0])
	})},
	{"reversed list", claims{checkers.Linearizable}, editList(8, func(l history.List) history.List {
		slices.Reverse(l)
		return l
	})},
}

var siblingAnomalies = []anomaly{
	{"missing sibling", claims{checkers.FreshReads}, missAddition},
	{"replaced sibling", claims{checkers.FreshReads}, readReplaced},
	{"phantom sibling", claims{checkers.FreshReads}, editList(1, func(l history.List) history.List {
		return append(l, unwritten)
	})},
}

var numberAnomalies = []anomaly{
	{"too low", claims{checkers.Counted}, miscount(-1)},
	{"too high", claims{checkers.Counted}, miscount(1)},
}

var bankAnomalies = []anomaly{
	{"wrong total", claims{checkers.Conserved, checkers.Linearizable}, editList(2, func(l history.List) history.List {
		l[0]++
		return l
	})},
	{"phantom transfer", claims{checkers.Linearizable}, editList(2, func(l history.List) history.List {
		l[0]++
		l[1]--
		return l
	})},
}

var containerAnomalies = []anomaly{
	{"duplicate delivery", claims{checkers.NoDuplicates}, repeat(1, history.Dequeue, history.Pop)},
	{"phantom delivery", claims{checkers.NoPhantoms}, deliver(unwritten)},
	{"garbled delivery", claims{checkers.NoPhantoms}, deliver(history.Garbage)},
	{"lost element", claims{checkers.NoLostElements, checkers.Linearizable}, deliver(history.Nil)},
}

// The list of a poll alternates between offsets and values.
var logAnomalies = []anomaly{
	{"phantom record", claims{checkers.NoPhantoms}, editList(2, func(l history.List) history.List {
		l[1] = unwritten
		return l
	})},
	{"duplicate record", claims{checkers.NoDuplicates}, editList(4, func(l history.List) history.List {
		l[3] = l[1]
		return l
	})},
	{"lost record", claims{checkers.NoLostElements, checkers.Linearizable}, loseRecord},
}

// editList changes the result of an isolated read of at least n values.
func editList(n int, edit func(history.List) history.List) planter {
	return func(r *run, o *op) bool {
		if len(r.list(o)) < n || !r.isolated(o) {
			return false
		}
		r.setList(o, edit(r.list(o)))
		return true
	}
}

func without(l history.List, v history.Value) history.List {
	return slices.DeleteFunc(l, func(x history.Value) bool { return x == v })
}

// missAddition removes the latest addition from a read.
func missAddition(r *run, o *op) bool {
	add := r.before(o, changes)
	if add == nil || !slices.Contains(r.list(o), add.Arg) || !r.isolated(add) || !r.isolated(o) {
		return false
	}
	r.setList(o, without(r.list(o), add.Arg))
	return true
}

// readReplaced repeats a session's read of siblings after its write has replaced them. After a delete that
// is an anomaly only if no other change conflicts with it.
func readReplaced(r *run, o *op) bool {
	seen := r.before(o, func(p *op) bool { return p.F == history.ReadAll && p.Process == o.Process })
	if o.F != history.Write || len(r.list(seen)) == 0 {
		return false
	}
	r.insert(o.Return, outsider, *seen)
	return true
}

// loseElement removes an element that the session has seen from a read, and from all later ones.
func loseElement(r *run, o *op) bool {
	seen := r.list(r.before(o, func(p *op) bool { return p.F == o.F && p.Process == o.Process }))
	if len(seen) == 0 {
		return false
	}

	var last history.List
	for i := range r.History.Ops {
		if p := &r.History.Ops[i]; p.Key == o.Key && p.F == o.F && p.Return >= o.Call {
			last = without(r.list(p), seen[0])
			r.setList(p, last)
		}
	}

	// In a run, only the final states can tell a loss from a stale read.
	states := slices.Repeat([]harness.Replica{{Elsewhere: true}}, len(r.History.Keys))
	states[o.Key] = harness.Replica{Present: true, Values: last}
	r.FinalReads = [][]harness.Replica{states}
	return true
}

// loseRecord removes a record that is not the last of its log from every poll.
func loseRecord(r *run, o *op) bool {
	polled := r.list(o)
	if len(polled) < 4 {
		return false
	}
	for i := range r.History.Ops {
		p := &r.History.Ops[i]
		if p.Key != o.Key || p.F != history.Poll {
			continue
		}
		var kept history.List
		for record := range slices.Chunk(r.list(p), 2) {
			if record[0] != polled[0] {
				kept = append(kept, record...)
			}
		}
		r.setList(p, kept)
	}
	return true
}

func miscount(by history.Value) planter {
	return func(r *run, o *op) bool {
		if o.F != history.Read || o.Out <= 0 || !r.isolated(o) {
			return false
		}
		o.Out += by
		return true
	}
}

// deliver replaces the element that a removal returned.
func deliver(v history.Value) planter {
	return func(r *run, o *op) bool {
		if !o.F.Removes() || o.FoundEmpty() || !r.isolated(o) {
			return false
		}
		o.Out = v
		return true
	}
}

// repeat makes n other processes repeat an operation of one of the kinds, with the same result.
func repeat(n int32, kinds ...history.F) planter {
	return func(r *run, o *op) bool {
		if !slices.Contains(kinds, o.F) || o.FoundEmpty() || !r.isolated(o) {
			return false
		}
		for i := range n {
			r.insert(o.Return, outsider+i, *o)
		}
		return true
	}
}
