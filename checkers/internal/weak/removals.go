package weak

import (
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/harness/history"
)

// removals matches the acknowledged insertions of a key with the acknowledged removals. A removal can
// have taken one insertion of its value that was called before the removal returned.
type removals struct {
	first map[history.Value]int32 // by value: the unmatched removal that returned first; 0 if there is none
	all   []removal               // index 0 is unused
}

type removal struct {
	returned int64
	next     int32 // the removal of the same value that returned next
}

// removalsOf returns the removals of a container, with the elements that were drained after the history.
func removalsOf(k view.KeyView, drained history.List) *removals {
	expected := k.Len() / 2
	r := &removals{first: make(map[history.Value]int32, expected), all: make([]removal, 1, 1+expected)}
	for _, v := range drained {
		r.add(v, history.Never)
	}
	for i := k.Len() - 1; i >= 0; i-- {
		o := k.At(i)
		if o.F.Removes() && o.Outcome == history.OK && !o.FoundEmpty() {
			r.add(o.Out, o.Return)
		}
	}
	return r
}

// add inserts a removal into the sorted list of its value. That is fast in descending order of time.
func (r *removals) add(v history.Value, returned int64) {
	at := int32(len(r.all))
	r.all = append(r.all, removal{returned: returned})
	first := r.first[v]
	link := &first
	for *link != 0 && r.all[*link].returned < returned {
		link = &r.all[*link].next
	}
	r.all[at].next = *link
	*link = at
	r.first[v] = first
}

// match assigns the earliest possible removal to an insertion, and reports whether there was one.
// The matching is a maximum one if insertions are passed in the order of their calls.
func (r *removals) match(insertion *history.Op) bool {
	at := r.first[insertion.Arg]
	for at != 0 && r.all[at].returned < insertion.Call {
		at = r.all[at].next
	}
	r.first[insertion.Arg] = r.all[at].next
	return at != 0
}

// unmatched returns those of some insertions that no removal can have taken.
func (r *removals) unmatched(h *history.History, insertions []int) (missing []int) {
	for _, op := range insertions {
		if !r.match(&h.Ops[op]) {
			missing = append(missing, op)
		}
	}
	return missing
}

// withSameElements returns some insertions, and all acknowledged insertions and removals of their values.
func withSameElements(k view.KeyView, insertions []int) (ops []int) {
	values := make(map[history.Value]bool)
	for _, op := range insertions {
		values[k.Ops[op].Arg] = true
	}
	for i := range k.Len() {
		o := k.At(i)
		same := (o.F.Inserts() && values[o.Arg]) || (o.F.Removes() && values[o.Out])
		if same && o.Outcome == history.OK {
			ops = append(ops, k.Index(i))
		}
	}
	return ops
}
