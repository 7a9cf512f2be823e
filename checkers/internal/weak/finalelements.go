package weak

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// A run of the harness reads the replicas and every key at its end, after it has waited for them to converge. These
// final states decide whether an element is lost. The last ordinary read of a key does not, because the clients may
// have left the key while that read's node was lagging.

// A presence is what the end of a run shows of an element.
type presence int

const (
	unobserved presence = iota
	kept
	doubtful // it is missing, but a node that was not read or a pending repair may still have it
	gone
)

// finalElements are the final states of one set or list.
type finalElements struct {
	ending
	isList bool
	// most and total count the copies of each value in one state, and in all of them.
	most, total map[history.Value]int
	// matched counts the copies that known elements have been matched with.
	matched map[history.Value]int
}

// finalElementsOf returns nil if the input has no final state of the key.
func finalElementsOf(in verdict.Input, key int32, isList bool) *finalElements {
	end := evidence{replicas: in.Replicas, reads: in.FinalReads}.of(key, nil)
	if len(end.states) == 0 {
		return nil
	}
	if in.Account != nil && in.Account.CutShort != "" {
		end.conclusive = false
	}

	e := &finalElements{ending: end, isList: isList}
	e.most = map[history.Value]int{}
	e.total = map[history.Value]int{}
	e.matched = map[history.Value]int{}
	for _, state := range end.states {
		for v, n := range copiesIn(state.Values) {
			e.most[v] = max(e.most[v], n)
			e.total[v] += n
		}
	}
	return e
}

// match looks for a further copy of a value.
func (e *finalElements) match(v history.Value) presence {
	e.matched[v]++
	if e.matched[v] <= e.most[v] {
		return kept
	}

	mayMerge := e.isList && e.differ && e.matched[v] <= e.total[v]
	if mayMerge || !e.conclusive {
		return doubtful
	}
	return gone
}

// describe returns the counterexample of an element that is gone, which includes the other copies of its value.
func (e *finalElements) describe(h *history.History, f *elementFate, all []elementFate) ([]int, string) {
	copies := slices.DeleteFunc(slices.Clone(all), func(other elementFate) bool {
		return other.value != f.value || other.known == history.Never
	})
	var proof []int
	for _, c := range copies {
		proof = append(proof, c.add, c.witness)
	}
	proof = view.Sorted(proof...)

	if len(copies) > 1 {
		return proof, fmt.Sprintf("%d copies of %s were acknowledged or read, but at the end no node has more than %d",
			len(copies), h.ValueText(f.value), e.most[f.value])
	}
	known := "acknowledged"
	if f.witness != f.add {
		known = "seen by " + view.Describe(h, f.witness)
	}
	return proof, fmt.Sprintf("%s was %s, but %s", view.Describe(h, f.add), known, e.absent())
}
