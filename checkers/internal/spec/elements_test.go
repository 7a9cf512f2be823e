package spec

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func init() {
	lists := []history.List{{}, {1}, {1, 1}, {2, 1}}
	adds := datatypeOutcomes(datatypeUpdate(history.Add, 1), datatypeUpdate(history.Add, 2))
	final := datatypeQueries(history.ReadAll, history.Nil)
	final[0].SetFinal()
	for _, model := range []string{checkers.ModelSet, checkers.ModelList} {
		e := elementRules{isList: model == checkers.ModelList}
		datatype{
			name: model, options: checkers.Options{Model: model},
			alphabet: slices.Concat(adds, datatypeQueries(history.ReadAll, history.Nil, 1, 2, 3), final),
			lists:    lists, endings: datatypeStates(lists...),
			object: func() datatypeObject { return &elementObject{elementRules: e} },
		}.register(map[checkers.Claim]oracle{
			checkers.NoPhantoms:       elementPhantom,
			checkers.NoDuplicates:     e.duplicate,
			checkers.ReadYourWrites:   e.misses(ownEarlier),
			checkers.BoundedStaleness: e.misses(longBefore),
			checkers.FreshReads:       func(in checkers.Input) bool { return e.misses(precedes)(in) || elementPhantom(in) },
			checkers.MonotonicReads:   e.shrinks,
			checkers.NoLostElements:   e.lostElement,
		}, e.lostWrite)
	}
}

// With final states, an element is lost if a read after the end of the history would lose it, given the most copies
// that any state has. What the last ordinary read returned is irrelevant.
func TestFinalStatesDecideLostElements(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, model := range []string{checkers.ModelSet, checkers.ModelList} {
		e := elementRules{isList: model == checkers.ModelList}
		d := datatype{object: func() datatypeObject { return &elementObject{elementRules: e} }}
		o := checkers.JudgeOptions{Values: checkers.Options{Model: model}}
		o.Linearizable = o.Values

		seen := map[checkers.Verdict]int{}
		staleButKept := 0
		for range 3000 {
			in := d.random(r, 3+r.IntN(7))
			lagging := d.random(r, 3).FinalReads[0]
			if !e.isList && r.IntN(2) == 0 { // Lists that differ may still be merged, which leaves them undecided.
				in.Replicas = [][]harness.Replica{lagging}
			}

			got := checkers.Check(in, []checkers.Claim{checkers.NoLostElements}, checkers.Budget{}, o)[0]
			require.Equal(t, e.lostAtEnd(in), got.Verdict == checkers.Broken, "%s\n%s", got.Reason, describe(in))
			seen[got.Verdict]++
			if got.Verdict == checkers.Held && e.lostElement(in) {
				staleButKept++
			}
		}
		require.Greater(t, seen[checkers.Broken], 100, model)
		require.Greater(t, seen[checkers.Held], 1000, model)
		require.NotZero(t, staleButKept, model)
	}
}

// lostAtEnd appends a read that returns the elements of all final states, and applies the rule for a last read.
func (e elementRules) lostAtEnd(in checkers.Input) bool {
	var all history.List
	for _, row := range slices.Concat(in.Replicas, in.FinalReads) {
		all = append(all, row[0].Values...)
	}

	h := *in.History
	h.Lists = append(slices.Clone(h.Lists), all)
	h.Ops = append(slices.Clone(h.Ops), history.Op{
		F: history.ReadAll, Outcome: history.OK, Process: 99, Call: 1000 * step, Return: 1001 * step,
		Out: history.Value(len(h.Lists) - 1),
	})
	return e.missingFrom(checkers.Input{History: &h}, len(h.Ops)-1)
}

type elementObject struct {
	elementRules
	all history.List
}

func (e *elementObject) choose(r *rand.Rand, v history.Value) history.Op {
	if r.IntN(2) == 0 {
		return datatypeUpdate(history.Add, v)
	}
	read := datatypeUpdate(history.ReadAll, 0)
	if r.IntN(3) == 0 {
		read.SetFinal()
		read.Node = int16(v % 2)
	}
	return read
}

func (e *elementObject) apply(o *history.Op) history.List {
	if o.F == history.Add && (e.isList || !slices.Contains(e.all, o.Arg)) {
		e.all = append(e.all, o.Arg)
	}
	return e.all
}

func (e *elementObject) final() harness.Replica { return datatypeStates(e.all)[0] }

// elementListed reports whether some value of some read has a wrong number of copies for its sources.
func elementListed(in checkers.Input, wrong func(copies, sources int) bool) bool {
	for _, read := range datatypeOps(in, history.OK, history.ReadAll) {
		list := datatypeOutput(in, read)
		for _, v := range list {
			if wrong(datatypeCopies(list, v), len(datatypeSources(in, v, read))) {
				return true
			}
		}
	}
	return false
}

func elementPhantom(in checkers.Input) bool {
	return elementListed(in, func(_, sources int) bool { return sources == 0 })
}

func (e elementRules) duplicate(in checkers.Input) bool {
	return elementListed(in, func(copies, sources int) bool { return copies > 1 && (!e.isList || copies > sources) })
}

// elementRules has the oracles in which lists differ from sets.
type elementRules struct{ isList bool }

func (e elementRules) lacks(got, want history.List) bool {
	return slices.ContainsFunc(want, func(v history.Value) bool {
		return !slices.Contains(got, v) || (e.isList && datatypeCopies(got, v) < datatypeCopies(want, v))
	})
}

// elementsAdded returns the values of the selected acknowledged additions.
func elementsAdded(in checkers.Input, selected func(add int) bool) (values history.List) {
	for _, add := range datatypeFilter(datatypeOps(in, history.OK, history.Add), selected) {
		values = append(values, in.History.Ops[add].Arg)
	}
	return values
}

func (e elementRules) misses(due func(ops []history.Op, add, read int) bool) oracle {
	return func(in checkers.Input) bool {
		return slices.ContainsFunc(datatypeOps(in, history.OK, history.ReadAll), func(read int) bool {
			wanted := elementsAdded(in, func(add int) bool { return due(in.History.Ops, add, read) })
			return e.lacks(datatypeOutput(in, read), wanted)
		})
	}
}

func (e elementRules) shrinks(in checkers.Input) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.ReadAll)
	for i, read := range reads {
		for _, earlier := range reads[:i] {
			sameSession := ops[earlier].Process == ops[read].Process
			if sameSession && e.lacks(datatypeOutput(in, read), datatypeOutput(in, earlier)) {
				return true
			}
		}
	}
	return false
}

// lostElement: an element is missing from the last read, or from the last final read at a node.
func (e elementRules) lostElement(in checkers.Input) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.ReadAll)
	for i, read := range reads {
		repeats := func(later int) bool { return ops[later].Final() && ops[later].Node == ops[read].Node }
		lastFinal := ops[read].Final() && !slices.ContainsFunc(reads[i+1:], repeats)
		if (lastFinal || i == len(reads)-1) && e.missingFrom(in, read) {
			return true
		}
	}
	return false
}

// missingFrom: a read lacks an earlier addition, or what an earlier read saw plus the additions
// between the two. Copies without a source do not count.
func (e elementRules) missingFrom(in checkers.Input, last int) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.ReadAll)
	due := func(op int) bool { return precedes(ops, op, last) }
	for _, read := range datatypeFilter(reads, due) {
		var seen history.List
		for _, v := range datatypeOutput(in, read) {
			if datatypeCopies(seen, v) < len(datatypeSources(in, v, read)) {
				seen = append(seen, v)
			}
		}
		between := elementsAdded(in, func(add int) bool { return precedes(ops, read, add) && due(add) })
		if e.lacks(datatypeOutput(in, last), append(seen, between...)) {
			return true
		}
	}
	return e.lacks(datatypeOutput(in, last), elementsAdded(in, due))
}

func (e elementRules) lostWrite(in checkers.Input) bool {
	return e.lacks(in.FinalReads[0][0].Values, elementsAdded(in, func(int) bool { return true }))
}
