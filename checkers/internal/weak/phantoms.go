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

// The kinds of histories that are judged apart.
type kind uint8

const (
	ofNeither kind = iota
	ofRegisters
	ofCollections // sets and lists
	ofDeliveries  // containers, logs and identifiers
)

// kindOf says what a history is of, or why it is of neither.
func kindOf(h *history.History) (kind, string) {
	if delivers(h) {
		return ofDeliveries, ""
	}
	why := unfitForRegisters(h)
	if why == "" {
		return ofRegisters, ""
	}
	for i := range h.Ops {
		o := &h.Ops[i]
		switch o.F {
		case history.Add:
		case history.ReadAll:
			if o.Outcome == history.OK && o.Out != history.Nil && (o.Out < 0 || int64(o.Out) >= int64(len(h.Lists))) {
				return ofNeither, fmt.Sprintf("operation %d refers to list %s of %d: the history is damaged", i, o.Out, len(h.Lists))
			}
		default:
			return ofNeither, why
		}
	}
	return ofCollections, ""
}

// seenList returns what a read of all saw; false if it was no such read, or did
// not end well. A key that is absent is an empty list.
func seenList(h *history.History, o *history.Op) (history.List, bool) {
	if o.F != history.ReadAll || o.Outcome != history.OK {
		return nil, false
	}
	if o.Out == history.Nil {
		return nil, true
	}
	return h.Lists[o.Out], true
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

func phantomElements(h *history.History, k view.KeyView) tally {
	var t tally
	called := make(map[history.Value]int64)
	failed := make(map[history.Value]int32)
	for i, n := 0, k.Len(); i < n; i++ {
		o := k.At(i)
		if o.F != history.Add {
			continue
		}
		if o.Outcome == history.Fail {
			failed[o.Arg] = int32(i)
			continue
		}
		if at, known := called[o.Arg]; !known || o.Call < at {
			called[o.Arg] = o.Call
		}
	}
	for i, n := 0, k.Len(); i < n; i++ {
		o := k.At(i)
		list, _ := seenList(h, o)
		for _, e := range list {
			t.checked++
			if at, known := called[e]; known && at <= o.Return {
				continue
			}
			t.add(k.Key, func() (code.Code, []int, string) {
				at := k.Index(i)
				if _, known := called[e]; known {
					return code.FutureRead, []int{at}, fmt.Sprintf("%s saw %s before it was added", view.Describe(h, at), h.ValueText(e))
				}
				if f, known := failed[e]; known {
					return code.FailedWriteRead, view.Sorted(at, k.Index(int(f))), fmt.Sprintf("%s saw %s: %s was reported as failed", view.Describe(h, at), h.ValueText(e), view.Describe(h, k.Index(int(f))))
				}
				return code.UnwrittenValue, []int{at}, fmt.Sprintf("%s saw %s, which was never added", view.Describe(h, at), h.ValueText(e))
			})
		}
	}
	return t
}
