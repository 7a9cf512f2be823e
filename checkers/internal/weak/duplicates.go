package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// NoDuplicatesWith judges whether no operation took effect twice, where that can
// be seen for certain:
//
//   - in a set, one read lists an element twice;
//   - in a list, an element stands in one read
//     more often than it was added. Adds that failed do not count, those of
//     unknown outcome count once each;
//   - in a register, more compare-and-sets have replaced a value than writes of it had been called.
//
// A value of a register that is in force again without a new write is the matter
// of [NoComebacks]. Jepsen's set-full reports duplicates of elements the same
// way, but is blind to how often each was added. O(n) beside the lists.
func NoDuplicatesWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		if res, fit := view.Answer(verdict.NoDuplicates, h); !fit {
			return res
		}
		kind, why := kindOf(h)
		switch kind {
		case ofRegisters:
			found := registersOf(in, opts).tally(replacedTwice)
			return together(h, verdict.NoDuplicates, found, "compare-and-set", "no two with the same expected value", "no compare-and-set took effect")
		case ofDeliveries:
			return together(h, verdict.NoDuplicates, tallyKeys(h, repeatedDeliveries), "element", "no duplicates", "no element was seen")
		case ofCollections:
			found := tallyKeys(h, func(h *history.History, k view.KeyView) tally {
				return seenTwice(h, k, opts.Model == verdict.ModelSet)
			})
			return together(h, verdict.NoDuplicates, found, "element", "none listed more often than it was added", "no element was seen")
		}
		return view.Unsuitable(verdict.NoDuplicates, why)
	}
}

// swap is a compare-and-set that certainly changed the value.
type swap struct {
	place    int32
	witness  int32 // the operation that shows it: itself if it succeeded, or a read that has no other source
	deadline int64 // when the witness returned
}

// keepsValue reports whether an operation is a compare-and-set that neither replaces nor adds a value.
func keepsValue(o *history.Op) bool { return o.F == history.CAS && o.Arg == o.Arg2 }

// swapsOf lists the swaps of a register by deadline.
func swapsOf(r *register) []swap {
	var all []swap
	for i := range r.places() {
		place := i
		if from := r.sources(i); len(from) == 1 && from[0].end == history.Never {
			place = from[0].place
		} else if !r.acknowledged(i) {
			continue
		}
		if o := r.op(place); o.F == history.CAS && !keepsValue(o) {
			all = append(all, swap{place: place, witness: i, deadline: r.op(i).Return})
		}
	}
	sortByTime(all, func(s swap) int64 { return s.deadline })
	listed := make([]bool, r.Len())
	first := all[:0]
	for _, s := range all {
		if !listed[s.place] {
			listed[s.place] = true
			first = append(first, s)
		}
	}
	return first
}

// replacedTwice checks that each swap can be given a write of its own: one of its expected value, called
// before its deadline. The first swap of a value needs none, because it would be a phantom, not a duplicate.
func replacedTwice(r *register) (t tally) {
	type supply struct{ examined, writes, swaps int32 }
	supplies := make(map[history.Value]supply)
	swaps := swapsOf(r)
	for i, s := range swaps {
		t.checked++
		expected := r.op(s.place).Arg
		from := r.of(r.number(expected)).calledBy(s.deadline)
		count := supplies[expected]
		for _, w := range from[count.examined:] {
			if w.initial() || !keepsValue(r.op(w.place)) {
				count.writes++
			}
		}
		count.examined = int32(len(from))
		if count.swaps < max(count.writes, 1) {
			count.swaps++
		} else {
			t.add(r.Key, func() (code.Code, []int, string) { return reportSwaps(r, swaps[:i], s, from) })
		}
		supplies[expected] = count
	}
	return t
}

// reportSwaps describes a swap whose sources the earlier swaps have used up.
func reportSwaps(r *register, earlier []swap, last swap, from sources) (code.Code, []int, string) {
	places := []int32{last.place, last.witness}
	var rivals []int32
	for _, s := range earlier {
		if r.op(s.place).Arg == r.op(last.place).Arg {
			rivals = append(rivals, s.place)
			places = append(places, s.place, s.witness)
		}
	}
	for _, w := range from {
		places = append(places, w.place)
	}
	why := fmt.Sprintf("%s and %s both succeeded on the same value", r.describe(rivals[0]), r.describe(last.place))
	if len(rivals) > 1 {
		why = fmt.Sprintf("%s and %d earlier compare-and-sets succeeded on a value that was stored at most %s",
			r.describe(last.place), len(rivals), textfmt.Times(len(rivals)))
	}
	return code.LostUpdate, r.proof(places...), why
}
