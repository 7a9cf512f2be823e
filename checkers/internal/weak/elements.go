package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// phantomElements checks no-phantom on a set or list: each element of a read has an addition that did
// not fail and was called before the read returned. So has each element that a replica holds at the end.
func phantomElements(in verdict.Input, k view.KeyView) (t tally) {
	h, added := in.History, offersOf(k)
	for i := range k.Len() {
		o := k.At(i)
		list, _ := seenList(h, o)
		for _, v := range list {
			t.checked++
			if !added.explain(added.numberOf(v), 1, o.Return) {
				t.add(k.Key, func() (code.Code, []int, string) { return describePhantom(h, k, k.Index(i), v, "added") })
			}
		}
	}
	end := endingIn(in.Replicas, k.Key, atReplicas, nil)
	for _, v := range end.values() {
		t.checked++
		if !added.explain(added.numberOf(v), 1, history.Never) {
			t.add(k.Key, func() (code.Code, []int, string) {
				return code.UnwrittenValue, nil,
					fmt.Sprintf("a replica holds %s at the end, which was never added", h.ValueText(v))
			})
		}
	}
	return t
}

// describePhantom returns the counterexample of an operation that returned a value without a source.
func describePhantom(
	h *history.History, k view.KeyView, op int, v history.Value, verb string,
) (code.Code, []int, string) {
	saw := fmt.Sprintf("%s saw %s", view.Describe(h, op), h.ValueText(v))
	failed := -1
	for i := range k.Len() {
		o := k.At(i)
		stores := isOffer(o) || o.F == history.Write
		if !stores || o.Arg != v {
			continue
		}
		if o.Outcome != history.Fail {
			why := fmt.Sprintf("%s before it was %s by %s", saw, verb, view.Describe(h, k.Index(i)))
			return code.FutureRead, view.Sorted(op, k.Index(i)), why
		}
		failed = k.Index(i)
	}
	if failed >= 0 {
		why := fmt.Sprintf("%s: %s was reported as failed", saw, view.Describe(h, failed))
		return code.FailedWriteRead, view.Sorted(op, failed), why
	}
	return code.UnwrittenValue, []int{op}, saw + ", which was never " + verb
}

// seenTwice checks no-duplicate on a set or list: a read that lists a value n > 1 times needs n additions
// of it that did not fail and were called before the read returned. A set never lists a value twice.
// The tally counts values.
func seenTwice(h *history.History, k view.KeyView, isSet bool) (t tally) {
	type element struct {
		read, copies int // the latest read that listed it, and how often
		reported     bool
	}
	added := offersOf(k)
	elements := make([]element, len(added.calls))
	for i := range k.Len() {
		o := k.At(i)
		list, _ := seenList(h, o)
		for _, v := range list {
			if v == history.Garbage {
				continue
			}
			number := added.numberOf(v)
			if int(number) == len(elements) {
				elements = append(elements, element{})
			}
			e := &elements[number]
			if e.copies == 0 {
				t.checked++
			}
			if e.read != i {
				e.read, e.copies = i, 0
			}
			e.copies++
			if e.copies == 1 || e.reported || (!isSet && added.explain(number, e.copies, o.Return)) {
				continue
			}
			e.reported = true
			t.add(k.Key, func() (code.Code, []int, string) {
				adds := added.invoked(v, o.Return)
				why := fmt.Sprintf("%s saw %s at least %s, but by then it was added %s",
					view.Describe(h, k.Index(i)), h.ValueText(v), textfmt.Times(e.copies), textfmt.Times(len(adds)))
				if len(adds) >= e.copies {
					why = fmt.Sprintf("%s saw %s twice in a set", view.Describe(h, k.Index(i)), h.ValueText(v))
				}
				return code.Duplicate, view.Sorted(append(adds, k.Index(i))...), why
			})
		}
	}
	return t
}
