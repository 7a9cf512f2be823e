package checkers

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/sets"
	"github.com/assay-chaos/assay/checkers/internal/view"
	"github.com/assay-chaos/assay/checkers/internal/weak"
	"github.com/assay-chaos/assay/harness/history"
)

var addWinsClaim = Definition{
	Claim:      AddWins,
	Meaning:    "an acknowledged add that no removal can have seen is in the final state",
	Source:     "Shapiro et al. 2011",
	Models:     []string{ModelSet},
	Replicas:   true,
	Ending:     true,
	Incidental: true,
	Checker:    func(o JudgeOptions) Checker { return weak.AddWinsWith(o.durability()) },
	Reading:    func(o JudgeOptions) Options { return o.Durability.Options },
	suits:      (*history.History).HasRemoves,
}

// mayDelete reports whether a history is of anything but sets that only grow.
func mayDelete(h *history.History) bool { return h.HasRemoves() || ModelOf(h) != ModelSet }

// withRemoves returns the checker of a claim about values, extended to sets whose elements are removed.
func (o JudgeOptions) withRemoves(d Definition) Checker {
	if d.custom || !d.About(ModelSet) {
		return d.Checker(o)
	}
	opts := weak.SetOptions{Options: o.understanding(d.Claim), Age: o.Staleness.Age}
	opts.Model = cmp.Or(opts.Model, o.Linearizable.Model)
	return weak.WithRemoves(d.Claim, opts, d.Checker(o))
}

// describesElement reports whether a violation is about one element of a set with removes. It is not minimized, because
// a part of the history would lack the conflicting updates that could excuse it.
func describesElement(in Input, r *Result) bool {
	d, _ := Define(r.Claim)
	searched := r.Claim == Linearizable && r.By == ""
	aboutValues := d.Models != nil || r.Claim == Converges || r.Claim == ConvergesWhenRead
	return aboutValues && !searched && !d.custom && in.History.HasRemoves()
}

// elementSteps returns the operations of such a violation. If it is about the final state, they include the element's
// last add and remove.
func elementSteps(in Input, r *Result) []int {
	h := in.History
	d, _ := Define(r.Claim)
	var elements history.List
	if d.Models == nil {
		elements = differingElements(in, r)
	} else if d.Ending {
		for _, op := range r.Ops {
			if h.Ops[op].F != history.ReadAll {
				elements = append(elements, h.Ops[op].Arg)
			}
		}
	}

	if len(elements) == 0 {
		return slices.Clone(r.Ops)
	}
	return view.Sorted(slices.Concat(r.Ops, sets.LastUpdates(h, r.Key, elements[0]))...)
}

// differingElements returns the elements that only some of the diverged replicas or final reads have.
func differingElements(in Input, r *Result) history.List {
	var states []history.List
	for _, op := range r.Ops {
		if o := &in.History.Ops[op]; o.F == history.ReadAll {
			states = append(states, view.Accesses(in.History, o)[0].List)
		}
	}
	rows := in.Replicas
	if r.Claim == ConvergesWhenRead && in.ReadBack != nil {
		rows = in.ReadBack
	}
	for _, row := range rows {
		if 0 <= r.Key && int(r.Key) < len(row) && !row[r.Key].Elsewhere {
			states = append(states, row[r.Key].Values)
		}
	}

	holders := make(map[history.Value]int)
	for _, values := range states {
		for _, v := range values {
			holders[v]++
		}
	}
	return slices.DeleteFunc(slices.Concat(states...), func(v history.Value) bool { return holders[v] >= len(states) })
}
