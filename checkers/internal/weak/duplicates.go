package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// NoDuplicatesWith judges whether no operation took effect twice, where that can
// be seen for certain:
//
//   - in a list (or a set that is told as one), an element stands in one read
//     more often than it was added. Adds that failed do not count, those of
//     unknown outcome count once each;
//   - of a register, two compare-and-sets took effect that both started from one
//     value, which was written once: it was taken twice. (Two locks were given,
//     one seat was sold to two.) One takes effect if it is ok or if its new
//     value was seen.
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
			index := registersOf(in, opts)
			found := make([]tally, len(index.keys))
			view.InParallel(len(found), view.Shares, func(i int) { found[i] = takenTwice(h, &index.keys[i]) })
			return together(h, verdict.NoDuplicates, found, "compare-and-set", "no two with the same expected value", "no compare-and-set took effect")
		case ofDeliveries:
			return together(h, verdict.NoDuplicates, tallyKeys(h, repeatedDeliveries), "element", "no duplicates", "no element was seen")
		case ofCollections:
			found := tallyKeys(h, seenTwice)
			return together(h, verdict.NoDuplicates, found, "element", "none listed twice in one read", "no element was seen")
		}
		return view.Unsuitable(verdict.NoDuplicates, why)
	}
}

// takenTwice counts the compare-and-sets that took effect, and those of them
// that started where another one had.
func takenTwice(h *history.History, r *register) tally {
	var t tally
	var first map[history.Value]int32 // by what it started from
	var written map[history.Value]int32
	seen := make([]bool, len(r.versions))
	for i, n := 0, r.Len(); i < n; i++ {
		if ver, saw := r.read(i); saw {
			seen[ver] = true
		}
	}
	for i, n := 0, r.Len(); i < n; i++ {
		o := r.At(i)
		if !r.wrote(i) || o.F != history.CAS || o.Outcome != history.OK && (!seen[r.ver[i]] || r.versions[r.ver[i]].writes > 1) {
			continue
		}
		if first == nil {
			first, written = make(map[history.Value]int32), make(map[history.Value]int32)
			for v := range r.versions {
				written[r.versions[v].value] = r.versions[v].writes
			}
			written[r.versions[initially].value]++
		}
		t.checked++
		if written[o.Arg] > 1 {
			continue // it may have been there twice
		}
		other, taken := first[o.Arg]
		if !taken {
			first[o.Arg] = int32(i)
			continue
		}
		t.add(r.Key, func() (code.Code, []int, string) {
			return code.LostUpdate, r.proof(other, int32(i)), fmt.Sprintf("%s and %s both succeeded on the same value", view.Describe(h, r.Index(int(other))), view.Describe(h, r.Index(i)))
		})
	}
	return t
}
