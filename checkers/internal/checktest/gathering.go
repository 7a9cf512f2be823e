package checktest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

// Gathering makes small random histories of one set, list, counter or bank:
// concurrent, with many equal times, failed operations and unknown outcomes. They
// come from one that was really simulated; most have a few things changed
// afterwards.
type Gathering struct {
	*rand.Rand
	Model string
}

// InitialBalances are those of the banks in the tests.
var InitialBalances = history.List{3, 3, 3}

func (r Gathering) Options() verdict.Options {
	return verdict.Options{Model: r.Model, Balances: InitialBalances}
}

func (r Gathering) History() *history.History {
	h := &history.History{Keys: []string{"x"}}
	n := 2 + r.IntN(9)
	clocks := make([]int64, 1+r.IntN(4))
	spread, info, fail := 1+r.IntN(6), []float64{0, 0, 0.2, 0.5}[r.IntN(4)], []float64{0, 0, 0.15}[r.IntN(3)]
	reads := history.ReadAll
	if r.Model == verdict.ModelCounter {
		reads = history.Read
	}
	for i := range n {
		p := r.IntN(len(clocks))
		o := history.Op{Process: int32(p), Call: clocks[p] + int64(r.IntN(3)) + 1, Out: history.Nil, F: reads}
		o.Return = o.Call + int64(r.IntN(spread+1))
		if r.IntN(2) == 0 {
			switch o.F = history.Add; r.Model {
			case verdict.ModelBank:
				from := r.IntN(3)
				o.F, o.Arg, o.Arg2 = history.Transfer, history.Accounts(from, (from+1+r.IntN(2))%3), history.Value(1+r.IntN(2))
			case verdict.ModelCounter:
				o.Arg = 1
				if r.IntN(10) == 0 {
					o.Arg = history.Value(r.IntN(5) - 1)
				}
			default:
				if o.Arg = history.Value(i + 1); r.IntN(3) == 0 {
					o.Arg = history.Value(r.IntN(3) + 1)
				}
			}
		}
		clocks[p] = o.Return
		o.Outcome = history.OK
		switch x := r.Float64(); {
		case x < info && !o.F.ReadOnly():
			o.Outcome, o.Return = history.Info, history.Never
			clocks[p] = o.Call + 1
		case x < info+fail:
			o.Outcome = history.Fail
		}
		h.Ops = append(h.Ops, o)
	}
	r.simulate(h)
	for range []int{0, 1, 2, 3, 5}[r.IntN(5)] {
		r.spoil(h)
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	return h
}

// simulate lets every operation take effect at an instant of its interval, those
// of unknown outcome perhaps later or never.
func (r Gathering) simulate(h *history.History) {
	type instant struct {
		at float64
		op int
	}
	var order []instant
	for i, o := range h.Ops {
		at := float64(o.Call) + r.Float64()*float64(o.Return-o.Call)
		if o.Outcome == history.Info {
			if at = float64(o.Call) + r.Float64()*12; r.IntN(2) == 0 {
				continue
			}
		}
		if o.Outcome != history.Fail {
			order = append(order, instant{at, i})
		}
	}
	slices.SortStableFunc(order, func(a, b instant) int {
		switch {
		case a.at < b.at:
			return -1
		case a.at > b.at:
			return 1
		}
		return 0
	})
	state, n := history.List{}, history.Value(0)
	if r.Model == verdict.ModelBank {
		state = slices.Clone(InitialBalances)
	}
	for _, e := range order {
		switch o := &h.Ops[e.op]; o.F {
		case history.Add:
			state = append(state, o.Arg)
			n += o.Arg
		case history.Transfer:
			from, to := o.Accounts()
			if state[from] < o.Arg2 {
				o.Outcome = history.Fail
				o.Return = min(o.Return, o.Call+5)
				continue
			}
			state[from] -= o.Arg2
			state[to] += o.Arg2
		case history.Read:
			o.Out = n
		case history.ReadAll:
			seen := slices.Clone(state)
			if r.Model == verdict.ModelSet {
				r.Shuffle(len(seen), func(i, j int) { seen[i], seen[j] = seen[j], seen[i] })
			}
			o.Out = history.Value(len(h.Lists))
			h.Lists = append(h.Lists, seen)
			if len(seen) == 0 && r.IntN(2) == 0 {
				o.Out = history.Nil
			}
		}
	}
}

func (r Gathering) spoil(h *history.History) {
	o := &h.Ops[r.IntN(len(h.Ops))]
	switch r.IntN(4) {
	case 0:
		by := int64(2 + r.IntN(8))
		o.Call += by
		if o.Return != history.Never {
			o.Return += by
		}
	case 1:
		if o.Return != history.Never && o.Return > o.Call {
			o.Return--
		}
	case 2:
		if o.F == history.Read && o.Outcome == history.OK {
			o.Out += history.Value(r.IntN(3) - 1)
		}
	}
	if len(h.Lists) == 0 {
		return
	}
	l := h.Lists[r.IntN(len(h.Lists))]
	if len(l) < 2 {
		return
	}
	i, j := r.IntN(len(l)), r.IntN(len(l))
	switch r.IntN(6) {
	case 0:
		l[i], l[j] = l[j], l[i]
	case 1:
		l[i] = l[j]
	case 2:
		l[i]++
	}
}

// TellAll is for messages of failing tests.
func TellAll(h *history.History) string {
	var b strings.Builder
	for i, o := range h.Ops {
		fmt.Fprintf(&b, "\n%s %s %d-%d", optext.Noun(h, &h.Ops[i]), o.Outcome, o.Call, o.End())
	}
	return b.String()
}
