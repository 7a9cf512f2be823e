package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// NoPhantomsWith judges whether every value that was seen had been written: that
// somebody wrote it, that not all its writers had been told that they failed, and
// that the first was called before the read had ended. It is the least that a
// store promises, safe registers aside; Jepsen's set-full calls such elements
// unexpected, and Bouajjani et al., "On verifying causal consistency", POPL 2017,
// reads from thin air.
//
// It knows registers, and sets and lists: there each element that a read-all saw
// counts. What replicas hold at the end counts too. O(n).
func NoPhantomsWith(opts verdict.Options) verdict.Checker {
	return func(in verdict.Input, _ verdict.Budget) verdict.Result {
		h := in.History
		if res, fit := view.Answer(verdict.NoPhantoms, h); !fit {
			return res
		}
		kind, why := kindOf(h)
		if view.SeveralValues(h) {
			return checkListings(in, verdict.NoPhantoms, opts, "each of written values", onlyWritten)
		}
		var found []tally
		switch kind {
		case ofRegisters:
			found = registersOf(in, opts).tally(func(r *register) tally { return phantoms(in, r) })
		case ofCollections:
			found = tallyKeys(h, func(_ *history.History, k view.KeyView) tally { return phantomElements(in, k) })
		case ofDeliveries:
			found = tallyKeys(h, phantomDeliveries)
		default:
			return view.Unsuitable(verdict.NoPhantoms, why)
		}
		return together(h, verdict.NoPhantoms, found, "seen value", "each written by some operation", "no value was seen")
	}
}

// phantoms counts the reads of a register that have no source.
func phantoms(in verdict.Input, r *register) (t tally) {
	for i := range r.places() {
		if !r.observes(i) {
			continue
		}
		t.checked++
		if len(r.observed(i)) == 0 {
			t.add(r.Key, func() (code.Code, []int, string) { return r.phantom(i) })
		}
	}
	t.heldPhantoms(in, r)
	return t
}

// phantom describes a read without a source.
func (r *register) phantom(read int32) (code.Code, []int, string) {
	value, _ := r.op(read).Saw()
	if swapped(r.op(read)) {
		value = r.op(read).Arg
	}

	for _, later := range r.of(r.number(value)) {
		if later.place != read {
			why := fmt.Sprintf("%s saw a value before it was written by %s", r.describe(read), r.describe(later.place))
			return code.FutureRead, r.proof(read, later.place), why
		}
	}

	why := r.describe(read) + " saw a value that was never written" + view.FailedWriter(r.h, r.View, value)
	return view.Unwritten(r.View, value), r.proof(read), why
}

// heldPhantoms looks at what the replicas hold of a key at the end.
func (t *tally) heldPhantoms(in verdict.Input, r *register) {
	for node, row := range in.Replicas {
		if r.Key < 0 || int(r.Key) >= len(row) {
			continue
		}
		x := &row[r.Key]
		if !x.Present || x.Elsewhere {
			continue
		}
		values := x.Values
		if values == nil {
			values = history.List{x.Value}
		}
		for _, v := range values {
			t.checked++
			if r.number(v) == none {
				t.add(r.Key, func() (code.Code, []int, string) {
					return view.Unwritten(r.View, v), nil, fmt.Sprintf("node %d holds %s at the end, which was never written%s", node, in.History.ValueText(v), view.FailedWriter(in.History, r.View, v))
				})
			}
		}
	}
}
