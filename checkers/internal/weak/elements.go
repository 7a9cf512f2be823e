package weak

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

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

// seenTwice counts the elements that were seen, and those that stood in a read
// more often than they were added.
func seenTwice(h *history.History, k view.KeyView) tally {
	var t tally
	type element struct {
		adds, now int32
		read      int32 // for which now counts
		twice     bool
	}
	known := make(map[history.Value]*element)
	get := func(v history.Value) *element {
		e := known[v]
		if e == nil {
			e = &element{read: -1}
			known[v] = e
		}
		return e
	}
	for i, n := 0, k.Len(); i < n; i++ {
		if o := k.At(i); o.F == history.Add && o.Outcome != history.Fail {
			get(o.Arg).adds++
		}
	}
	for i, n := 0, k.Len(); i < n; i++ {
		list, _ := seenList(h, k.At(i))
		for _, v := range list {
			e := get(v)
			if e.read < 0 {
				t.checked++
			}
			if e.read != int32(i) {
				e.read, e.now = int32(i), 0
			}
			// A stranger may stand once: it is a phantom, not a duplicate.
			if e.now++; e.now <= max(e.adds, 1) || e.twice {
				continue
			}
			e.twice = true
			t.add(k.Key, func() (code.Code, []int, string) {
				at := k.Index(i)
				return code.Duplicate, []int{at}, fmt.Sprintf("%s saw %s more than once, but it was added %s", view.Describe(h, at), h.ValueText(v), textfmt.Times(int(e.adds)))
			})
		}
	}
	return t
}
