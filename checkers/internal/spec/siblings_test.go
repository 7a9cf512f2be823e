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
	datatype{
		name:     "siblings",
		alphabet: append(updates, datatypeQueries(history.ReadAll, history.Nil, 1, 2, 3)...),
		lists:    lists, endings: datatypeStates(lists...),
		suffix: []history.Op{datatypeOutcome(write, history.Fail), datatypeOutcome(read, history.Fail)},
		object: func() datatypeObject { return &siblingObject{seen: map[int32]history.List{}} },
	}.register(map[checkers.Claim]oracle{checkers.FreshReads: siblingStaleRead}, siblingLostWrite)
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

func siblingStaleRead(in checkers.Input) bool {
	for _, read := range datatypeOps(in, history.OK, history.ReadAll) {
		for _, write := range datatypeOps(in, history.OK, history.Write, history.Add) {
			if precedes(in.History.Ops, write, read) && siblingMissing(in, datatypeOutput(in, read), read, write) {
				return true
			}
		}
	}
	return elementPhantom(in)
}

func siblingLostWrite(in checkers.Input) bool {
	return slices.ContainsFunc(datatypeOps(in, history.OK, history.Write, history.Add), func(write int) bool {
		return siblingMissing(in, in.FinalReads[0][0].Values, len(in.History.Ops)-1, write)
	})
}
