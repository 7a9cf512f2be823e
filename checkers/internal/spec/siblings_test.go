package spec

import (
	"math/rand/v2"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func init() {
	lists := []history.List{{}, {1}, {2}, {1, 2}}
	write, read := datatypeUpdate(history.Write, 2), datatypeUpdate(history.ReadAll, 0)
	updates := datatypeOutcomes(write, datatypeUpdate(history.Add, 1), datatypeUpdate(history.Delete, 0))
	d := datatype{
		name:     "siblings",
		alphabet: append(updates, datatypeQueries(history.ReadAll, history.Nil, 1, 2, 3)...),
		lists:    lists, endings: datatypeStates(lists...),
		suffix: []history.Op{datatypeOutcome(write, history.Fail), datatypeOutcome(read, history.Fail)},
		object: func() datatypeObject { return &siblingObject{seen: map[int32]history.List{}} },
	}
	families = append(families, returningSiblings(d))
	families = append(families, deletedReplacements(d)...)
	d.register(map[checkers.Claim]oracle{
		checkers.FreshReads:       siblingStaleRead,
		checkers.NoPhantoms:       elementPhantom,
		checkers.MonotonicReads:   siblingReadGoesBack,
		checkers.ReadYourWrites:   siblingMisses(ownEarlier),
		checkers.BoundedStaleness: siblingMisses(longBefore),
	}, siblingLostWrite)
}

type siblingObject struct {
	all  history.List
	seen map[int32]history.List // by process
}

func (*siblingObject) choose(r *rand.Rand, v history.Value) history.Op {
	switch r.IntN(8) {
	case 0:
		return datatypeUpdate(history.Delete, 0)
	case 1:
		return datatypeUpdate(history.Add, v)
	case 2, 3, 4:
		return datatypeUpdate(history.Write, v)
	}
	return datatypeUpdate(history.ReadAll, 0)
}

func (s *siblingObject) apply(o *history.Op) history.List {
	if o.F == history.ReadAll {
		s.seen[o.Process] = slices.Clone(s.all)
		return s.all
	}
	if o.F != history.Add {
		s.all = slices.DeleteFunc(s.all, func(v history.Value) bool { return slices.Contains(s.seen[o.Process], v) })
	}
	if o.F != history.Delete {
		s.all = append(s.all, o.Arg)
	}
	return nil
}

func (s *siblingObject) final() harness.Replica { return datatypeStates(s.all)[0] }

// siblingCovers reports whether an operation is a write, or may have replaced it, directly or not.
func siblingCovers(in checkers.Input, op, write int) bool {
	ops := in.History.Ops
	reads := datatypeFilter(datatypeOps(in, history.OK, history.ReadAll), func(read int) bool {
		return read < op && ops[read].Process == ops[op].Process
	})
	if op == write || ops[op].F == history.Add || len(reads) == 0 {
		return op == write
	}
	read := reads[len(reads)-1]
	return slices.ContainsFunc(siblingSources(in, datatypeOutput(in, read), read), func(source int) bool {
		return siblingCovers(in, source, write)
	})
}

func siblingSources(in checkers.Input, values history.List, read int) (sources []int) {
	for _, v := range values {
		sources = append(sources, datatypeSources(in, v, read)...)
	}
	return sources
}

// siblingMissing reports whether neither the values that a read returned nor a delete covers a write.
func siblingMissing(in checkers.Input, values history.List, read, write int) bool {
	ops, visible := in.History.Ops, siblingSources(in, values, read)
	for i, o := range ops {
		if o.F == history.Delete && o.Outcome != history.Fail && !precedes(ops, read, i) {
			visible = append(visible, i)
		}
	}
	return !slices.ContainsFunc(visible, func(op int) bool { return siblingCovers(in, op, write) })
}

func ownEarlier(ops []history.Op, a, b int) bool { return a < b && ops[a].Process == ops[b].Process }
func longBefore(ops []history.Op, a, b int) bool { return ops[b].Call-ops[a].Return > stalenessBound }

func siblingMisses(due func(ops []history.Op, write, read int) bool) oracle {
	return func(in checkers.Input) bool {
		for _, read := range datatypeOps(in, history.OK, history.ReadAll) {
			for _, write := range datatypeOps(in, history.OK, history.Write, history.Add) {
				if due(in.History.Ops, write, read) && siblingMissing(in, datatypeOutput(in, read), read, write) {
					return true
				}
			}
			for _, del := range datatypeOps(in, history.OK, history.Delete) {
				if due(in.History.Ops, del, read) && siblingIgnoresDelete(in, datatypeOutput(in, read), read, del) {
					return true
				}
			}
		}
		return false
	}
}

// siblingContext returns the last read of an operation's session, or -1.
func siblingContext(in checkers.Input, op int) int {
	for _, read := range slices.Backward(datatypeOps(in, history.OK, history.ReadAll)) {
		if ownEarlier(in.History.Ops, read, op) {
			return read
		}
	}
	return -1
}

// siblingDeleted reports whether an operation deleted the only write of a value that a read can have seen.
func siblingDeleted(in checkers.Input, v history.Value, read, op int) bool {
	o, sources := in.History.Ops[op], datatypeSources(in, v, read)
	return o.F == history.Delete && o.Outcome != history.Fail && len(sources) == 1 &&
		siblingIncludes(in, siblingContext(in, op), sources[0])
}

// siblingIncludes reports whether a read certainly saw a write, or one that replaced it. A write certainly replaced the
// values of the read directly before it in its session, unless some read shows both.
func siblingIncludes(in checkers.Input, read, write int) bool {
	if read < 0 {
		return false
	}

	ops := in.History.Ops
	return slices.ContainsFunc(datatypeOutput(in, read), func(v history.Value) bool {
		sources := datatypeSources(in, v, read)
		if len(sources) != 1 || sources[0] == write {
			return len(sources) == 1
		}

		w, context := sources[0], siblingContext(in, sources[0])
		intervenes := func(o history.Op) bool { return o.Process == ops[w].Process && o.F != history.ReadAll }
		showsBoth := func(r int) bool {
			return slices.Contains(datatypeOutput(in, r), v) && slices.Contains(datatypeOutput(in, r), ops[write].Arg)
		}
		return ops[w].F == history.Write && !slices.ContainsFunc(ops[context+1:w], intervenes) &&
			!slices.ContainsFunc(datatypeOps(in, history.OK, history.ReadAll), showsBoth) &&
			siblingIncludes(in, context, write)
	})
}

// siblingReturnsInSession: a session knows of a value's only write, reads the key without it, and then with it.
func siblingReturnsInSession(in checkers.Input) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.ReadAll)
	for _, read := range reads {
		for _, v := range datatypeOutput(in, read) {
			sources := datatypeSources(in, v, read)
			for _, gone := range reads {
				knew := func(r int) bool {
					return (r == gone || ownEarlier(ops, r, gone)) && siblingIncludes(in, r, sources[0])
				}
				missed := ownEarlier(ops, gone, read) && !slices.Contains(datatypeOutput(in, gone), v)
				if missed && len(sources) == 1 && slices.ContainsFunc(reads, knew) {
					return true
				}
			}
		}
	}
	return false
}

// siblingIgnoresDelete: a read has a deleted value, and the client of the delete had seen all other changes.
func siblingIgnoresDelete(in checkers.Input, values history.List, read, del int) bool {
	if !slices.ContainsFunc(values, func(v history.Value) bool { return siblingDeleted(in, v, read, del) }) {
		return false
	}

	ops, context := in.History.Ops, siblingContext(in, del)
	for i, o := range ops {
		if i == del || o.F == history.ReadAll || o.Outcome == history.Fail || precedes(ops, read, i) {
			continue
		}
		if o.F == history.Delete {
			if !precedes(ops, del, i) && !precedes(ops, i, context) {
				return false
			}
			continue
		}
		stored := o.Outcome == history.OK || slices.Contains(values, o.Arg)
		if stored && siblingMissing(in, datatypeOutput(in, context), context, i) {
			return false
		}
	}
	return true
}

func siblingStaleRead(in checkers.Input) bool {
	return siblingMisses(precedes)(in) || elementPhantom(in) ||
		siblingReturns(history.Write)(in) || siblingReturns(history.Delete)(in)
}

func siblingReadGoesBack(in checkers.Input) bool {
	reads := datatypeOps(in, history.OK, history.ReadAll)
	for _, read := range reads {
		covered := func(write int) bool { return !siblingMissing(in, datatypeOutput(in, read), read, write) }
		for _, earlier := range reads {
			for _, v := range datatypeOutput(in, earlier) {
				sources := datatypeSources(in, v, earlier)
				if ownEarlier(in.History.Ops, earlier, read) && len(sources) > 0 && !slices.ContainsFunc(sources, covered) {
					return true
				}
			}
		}
	}
	return siblingReturnsInSession(in)
}

// siblingRemovals returns the operations that may have removed a value, because their session had last read it.
func siblingRemovals(in checkers.Input, v history.Value) (all []int) {
	has := map[int32]bool{}
	for i, o := range in.History.Ops {
		switch {
		case o.F == history.ReadAll && o.Outcome == history.OK:
			has[o.Process] = slices.Contains(datatypeOutput(in, i), v)
		case (o.F == history.Write || o.F == history.Delete) && o.Outcome != history.Fail && has[o.Process]:
			all = append(all, i)
		}
	}
	return all
}

// siblingReturns: a read has a value whose removal by f was observed.
func siblingReturns(f history.F) oracle {
	return func(in checkers.Input) bool {
		return slices.ContainsFunc(datatypeOps(in, history.OK, history.ReadAll), func(read int) bool {
			return siblingIsBack(in, f, datatypeOutput(in, read), read)
		})
	}
}

// siblingIsBack: a value is removed by f, missed and read, in that order. Unless its only write was deleted,
// no write of it and no other removal may be in progress.
func siblingIsBack(in checkers.Input, f history.F, values history.List, read int) bool {
	ops := in.History.Ops
	for _, observer := range datatypeOps(in, history.OK, history.ReadAll) {
		for _, v := range values {
			sources, removals := datatypeSources(in, v, read), siblingRemovals(in, v)
			inProgress := func(w int) bool { return !precedes(ops, observer, w) && !precedes(ops, w, read) }
			observed := func(w int) bool {
				unfinished := func(source int) bool { return !precedes(ops, source, w) }
				settled := !slices.ContainsFunc(sources, unfinished) && !slices.ContainsFunc(removals, inProgress)
				removed := (settled && slices.Contains(removals, w)) || siblingDeleted(in, v, read, w)
				return precedes(ops, w, observer) && removed
			}
			missed := precedes(ops, observer, read) && !slices.Contains(datatypeOutput(in, observer), v)
			if missed && len(sources) > 0 && slices.ContainsFunc(datatypeOps(in, history.OK, f), observed) {
				return true
			}
		}
	}
	return false
}

// siblingIsGone reports whether a read lacks a value that f had removed before an earlier read.
func siblingIsGone(in checkers.Input, f history.F) bool {
	ops, reads := in.History.Ops, datatypeOps(in, history.OK, history.ReadAll)
	for _, removal := range datatypeOps(in, history.OK, f) {
		context := siblingContext(in, removal)
		for _, read := range reads {
			between := func(r int) bool { return precedes(ops, removal, r) && precedes(ops, r, read) }
			gone := func(v history.Value) bool { return !slices.Contains(datatypeOutput(in, read), v) }
			if context >= 0 && slices.ContainsFunc(reads, between) && slices.ContainsFunc(datatypeOutput(in, context), gone) {
				return true
			}
		}
	}
	return false
}

// returningSiblings is the family in which one operation of the shortest comeback is replaced by any other.
func returningSiblings(d datatype) family {
	f := family{name: "returning siblings", randomSize: decidedSize, oracles: map[checkers.Claim]oracle{
		checkers.FreshReads:      siblingStaleRead,
		checkers.NoComebacks:     siblingReturns(history.Write),
		checkers.NoResurrections: siblingReturns(history.Delete),
	}}
	f.random = func(r *rand.Rand, n int) checkers.Input { return checkers.Input{History: d.random(r, n).History} }
	reads := datatypeQueries(history.ReadAll, 1, history.Nil)
	shortest := []history.Op{datatypeUpdate(history.Add, 1), reads[0], datatypeUpdate(history.Delete, 0), reads[1], reads[0]}
	f.small = func(yield func(checkers.Input) bool) {
		for i := range len(shortest) * len(d.alphabet) {
			ops := slices.Clone(shortest)
			ops[i%len(ops)] = d.alphabet[i/len(ops)]
			for k := range ops {
				ops[k].Call, ops[k].Return = int64(k)*step, int64(k)*step+1
			}
			if !yield(d.input(ops, d.lists)) {
				return
			}
		}
	}
	return f
}

// deletedReplacements are the families in which a value returns after its replacement was deleted, and any two
// operations are replaced by others. Random histories rarely have such a chain.
func deletedReplacements(d datatype) []family {
	reads := datatypeQueries(history.ReadAll, 1, 2, history.Nil)
	chain := []history.Op{
		datatypeUpdate(history.Add, 1), reads[0], datatypeUpdate(history.Write, 2), reads[1],
		datatypeUpdate(history.Delete, 0), reads[2], reads[0],
	}
	vary := func(r *rand.Rand, _ int) checkers.Input {
		ops := slices.Clone(chain)
		for range r.IntN(3) {
			ops[r.IntN(len(ops))] = d.alphabet[r.IntN(len(d.alphabet))]
		}
		for k := range ops {
			ops[k].Call, ops[k].Return = int64(k)*step, int64(k)*step+1
		}
		return d.input(ops, d.lists)
	}

	open := family{
		name: "deleted replacements", randomSize: decidedSize, random: vary, small: func(func(checkers.Input) bool) {},
		configure: func(o *checkers.JudgeOptions) { o.Staleness.Age = stalenessBound },
		oracles: map[checkers.Claim]oracle{
			checkers.FreshReads:       siblingStaleRead,
			checkers.NoResurrections:  siblingReturns(history.Delete),
			checkers.MonotonicReads:   siblingReadGoesBack,
			checkers.ReadYourWrites:   siblingMisses(ownEarlier),
			checkers.BoundedStaleness: siblingMisses(longBefore),
		},
	}

	ended := open
	ended.name += " with final reads"
	ended.oracles = map[checkers.Claim]oracle{checkers.NoLostWrites: siblingLostWrite}
	ended.random = func(r *rand.Rand, n int) checkers.Input {
		in := vary(r, n)
		in.FinalReads = [][]harness.Replica{{d.endings[r.IntN(len(d.endings))]}}
		return in
	}
	return []family{open, ended}
}

func siblingLostWrite(in checkers.Input) bool {
	final, end := in.FinalReads[0][0].Values, len(in.History.Ops)-1
	missing := func(write int) bool { return siblingMissing(in, final, end, write) }
	uncertain := func(v history.Value) bool {
		deletes := func(del int) bool { return siblingDeleted(in, v, end, del) }
		return !slices.ContainsFunc(datatypeOps(in, history.OK, history.Delete), deletes)
	}
	ignored := func(del int) bool { return siblingIgnoresDelete(in, final, end, del) }
	return slices.ContainsFunc(datatypeOps(in, history.OK, history.Write, history.Add), missing) ||
		slices.ContainsFunc(datatypeOps(in, history.OK, history.Delete), ignored) ||
		siblingIsBack(in, history.Delete, slices.DeleteFunc(slices.Clone(final), uncertain), end)
}
