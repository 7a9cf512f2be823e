package txn

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// Project returns the history of some operations (indices into Ops, ascending; those that lead
// nowhere are skipped) as if the others had never run: their elements leave the lists that were
// read, and reads of their register values leave the transactions. Keeping their writers instead
// would keep most of the history. A read leaves if any of its possible writers does, and so do
// keys that are both list and register, since a part of their writes would look like all of them.
//
// An execution that keeps a level still does when transactions are erased from it in this way, so
// a projection that is broken proves that the whole is.
func Project(h *history.History, ops []int) *history.History {
	part := *h
	part.Ops, part.Txns = nil, nil
	keys := make(map[int32]bool)
	for _, i := range ops {
		if i >= 0 && i < len(h.Ops) {
			part.Ops = append(part.Ops, h.Ops[i])
			for _, m := range mopsOf(&h.Ops[i], h.TxnOf(&h.Ops[i])) {
				keys[m.Key] = true
			}
		}
	}
	origins, mixed := originsOf(h, ops, keys)
	for i := range part.Ops {
		o := &part.Ops[i]
		var asked, done history.Txn
		for _, m := range mopsOf(o, h.TxnOf(o)).Clone() {
			from := origins[view.ValueAt{Key: m.Key, Value: m.Value}]
			erasedRead := m.F == history.Read && from.erased()
			if mixed[m.Key] || erasedRead || (m.F == history.Append && from.ambiguous) {
				continue
			}
			m.List = slices.DeleteFunc(m.List, func(v history.Value) bool {
				return origins[view.ValueAt{Key: m.Key, Value: v}].erased()
			})
			done = append(done, m)
			if m.F.ReadOnly() {
				m.Value, m.List = history.Nil, nil
			}
			asked = append(asked, m)
		}
		o.F, o.Arg, o.Out = history.Transact, history.Value(len(part.Txns)), history.Nil
		part.Txns = append(part.Txns, asked)
		if o.Outcome == history.OK {
			o.Out, part.Txns = o.Arg+1, append(part.Txns, done)
		}
	}
	return &part
}

// origin describes the writers of a value for a projection.
type origin struct {
	kept, omitted       bool // it has such a writer that did not fail
	failed, keptFailure bool
	ambiguous           bool // it is an element of a list, which some read may have from a kept or an omitted writer
}

// erased reports whether the projection omits the value from reads.
func (o origin) erased() bool {
	if !o.kept && !o.omitted {
		return o.failed && !o.keptFailure
	}
	return o.omitted
}

// originsOf returns the origins of the values of some keys for a projection on ops, and the keys that are
// both list and register.
func originsOf(h *history.History, ops []int, keys map[int32]bool) (map[view.ValueAt]origin, map[int32]bool) {
	origins, isList, mixed := make(map[view.ValueAt]origin), make(map[int32]bool), make(map[int32]bool)
	for i := range h.Ops {
		o := &h.Ops[i]
		_, kept := slices.BinarySearch(ops, i)
		for _, m := range mopsOf(o, h.TxnOf(o)) {
			if !keys[m.Key] || m.F.ReadOnly() {
				continue
			}
			at, appends := view.ValueAt{Key: m.Key, Value: m.Value}, m.F == history.Append
			from := origins[at]
			if o.Outcome == history.Fail {
				from.failed = true
				from.keptFailure = from.keptFailure || kept
			} else {
				from.kept = from.kept || kept
				from.omitted = from.omitted || !kept
			}
			if was, known := isList[m.Key]; known && was != appends {
				mixed[m.Key] = true
			}
			origins[at], isList[m.Key] = from, appends
		}
	}
	for i := range h.Ops {
		_, kept := slices.BinarySearch(ops, i)
		for _, m := range h.TxnOf(&h.Ops[i]) {
			for j := 0; kept && j < len(m.List); j++ {
				at := view.ValueAt{Key: m.Key, Value: m.List[j]}
				if from := origins[at]; from.kept && from.omitted {
					from.ambiguous = true
					origins[at] = from
				}
			}
		}
	}
	return origins, mixed
}

// Minimize sets r.Minimal of a broken result to transactions whose projection is broken too, and of
// which none can be left out without changing the anomaly, time permitting. The result then tells
// the projection's anomaly first, whose cycle may be shorter.
func Minimize(h *history.History, r *verdict.Result, opts verdict.Options, b verdict.Budget) {
	l := begin(b)
	smallest := func(part *history.History, ops []int) (x verdict.Anomaly) {
		if found := analyze(load(part, opts, l), h, ops, l).survey().answer(r.Claim); found.Verdict == verdict.Broken {
			x = found.Isolation.Anomalies[0]
		}
		return x
	}
	ops, part := r.Ops, Project(h, r.Ops)
	best := smallest(part, ops)
	if best.Name == "" {
		return
	}
	for size := len(ops) / 2; size > 0; {
		before := len(ops)
		for from := 0; from+size <= len(ops) && !l.late(); {
			var places, fewer []int
			for i, op := range ops {
				if i < from || i >= from+size {
					places, fewer = append(places, i), append(fewer, op)
				}
			}
			smaller := Project(part, places)
			if x := smallest(smaller, fewer); x.Name == best.Name {
				part, ops, best = smaller, fewer, x
			} else {
				from += size
			}
		}
		if len(ops) == before {
			size /= 2
		}
	}
	others := slices.DeleteFunc(r.Isolation.Anomalies, func(x verdict.Anomaly) bool { return x.Name == best.Name })
	r.Minimal, r.Isolation.Anomalies = ops, slices.Insert(others, 0, best)
	describeBroken(r)
	r.Reason += standing(r.Isolation)
}
