package monitor

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// op returns the i-th operation of the view.
func (in Input) op(i int32) *history.Op { return in.At(int(i)) }

// madeOf reports whether the operations are in the order of their calls and of the two
// functions only, and counts those of the first.
func (in Input) madeOf(f, g history.F) (n int, ok bool) {
	for i := range in.Len() {
		o := in.At(i)
		if o.F != f && o.F != g || i > 0 && o.Call < in.At(i-1).Call {
			return 0, false
		}
		if o.F == f {
			n++
		}
	}
	return n, true
}

const notOfModel = "the operations belong to a different model, or are not in call order"

// instant is when an operation takes effect. Rank orders those of one time.
type instant struct {
	at   int64
	rank int
	op   int32
}

// heldAt is the ruling on a history that holds. It calls instants if a witness is asked for.
func (in Input) heldAt(instants func() []instant) Ruling {
	r := Ruling{Verdict: verdict.Held}
	if !in.Witness {
		return r
	}
	all := instants()
	slices.SortStableFunc(all, func(a, b instant) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank, b.rank)) })
	r.Order = make([]int, len(all))
	for k, p := range all {
		r.Order[k] = in.Index(int(p.op))
	}
	return r
}

// inFlight is a binary heap of operations by their return.
type inFlight []returning

type returning struct {
	at int64
	op int32
}

func (a returning) before(b returning) bool { return a.at < b.at || a.at == b.at && a.op < b.op }

// next returns the time of the first return, history.Never if there is none.
func (q inFlight) next() int64 {
	if len(q) == 0 {
		return history.Never
	}
	return q[0].at
}

func (q *inFlight) push(at int64, op int32) {
	h := append(*q, returning{at, op})
	for i := len(h) - 1; i > 0 && h[i].before(h[(i-1)/2]); i = (i - 1) / 2 {
		h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
	}
	*q = h
}

func (q *inFlight) pop() int32 {
	h := *q
	first, n := h[0].op, len(h)-1
	h[0] = h[n]
	for i, child := 0, 1; child < n; i, child = child, 2*child+1 {
		if child+1 < n && h[child+1].before(h[child]) {
			child++
		}
		if h[i].before(h[child]) {
			break
		}
		h[i], h[child] = h[child], h[i]
	}
	*q = h[:n]
	return first
}
