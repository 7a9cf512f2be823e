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
		var found []tally
		switch kind {
		case ofRegisters:
			index := registersOf(in, opts)
			found = make([]tally, len(index.keys))
			view.InParallel(len(found), view.Shares, func(i int) { found[i] = phantoms(in, index, &index.keys[i], opts) })
		case ofCollections:
			found = tallyKeys(h, phantomElements)
		case ofDeliveries:
			found = tallyKeys(h, phantomDeliveries)
		default:
			return view.Unsuitable(verdict.NoPhantoms, why)
		}
		return together(h, verdict.NoPhantoms, found, "seen value", "each written by some operation", "no value was seen")
	}
}

func phantoms(in verdict.Input, index *registerIndex, r *register, opts verdict.Options) tally {
	var t tally
	h := index.h
	for i, n := 0, r.Len(); i < n; i++ {
		if r.ver[i] == sawUnknown {
			t.checked++
			t.add(r.Key, func() (code.Code, []int, string) {
				saw, _ := opts.Observes(r.At(i))
				return view.Unwritten(r.View, saw), r.proof(int32(i)), view.Describe(h, r.Index(i)) + " saw a value that was never written" + view.FailedWriter(h, r.View, saw)
			})
			continue
		}
		if r.ver[i] == sawNothing || r.wrote(i) {
			continue
		}
		t.checked++
		if v := &r.versions[r.ver[i]]; v.first > r.At(i).Return {
			t.add(r.Key, func() (code.Code, []int, string) {
				return code.FutureRead, r.proof(int32(i), v.write), fmt.Sprintf("%s saw a value before it was written by %s", view.Describe(h, r.Index(i)), view.Describe(h, r.Index(int(v.write))))
			})
		}
	}
	t.heldPhantoms(in, r, opts)
	return t
}

// heldPhantoms looks at what the replicas hold of a key at the end.
func (t *tally) heldPhantoms(in verdict.Input, r *register, opts verdict.Options) {
	var written map[history.Value]bool
	for node, row := range in.Replicas {
		if r.Key < 0 || int(r.Key) >= len(row) {
			continue
		}
		x := &row[r.Key]
		if !x.Present || x.Elsewhere {
			continue
		}
		if written == nil {
			written = make(map[history.Value]bool, len(r.versions))
			for i := range r.versions {
				written[r.versions[i].value] = true
			}
		}
		values := x.Values
		if values == nil {
			values = history.List{x.Value}
		}
		for _, v := range values {
			t.checked++
			if !written[v] {
				t.add(r.Key, func() (code.Code, []int, string) {
					return view.Unwritten(r.View, v), nil, fmt.Sprintf("node %d holds %s at the end, which was never written%s", node, in.History.ValueText(v), view.FailedWriter(in.History, r.View, v))
				})
			}
		}
	}
}
