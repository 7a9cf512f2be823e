package planner

import (
	"slices"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/workloads"
)

// The client interfaces that several workloads share.
const plainKeys, compareAndSet, transactions = "keys", "compare-and-set", "transactions"

// addWorkloads adds the first workload of each further client interface, unless the user has chosen one. Workloads that
// share an interface reach the same server code. The further ones check only promises.
func (q *Sequence) addWorkloads() {
	main := q.Main()
	of := main.Spec.Subject
	setting, _ := of.Setting(main.Spec.Setting) // The space has resolved it.
	if main.Spec.Workload != "" || (setting.Workload != "" && setting.Types == nil) || main.world().StateMachines {
		return
	}

	offered := of.Offers()
	if setting.Types != nil {
		offered = xslices.Filter(offered, func(w workloads.Workload) bool { return slices.Contains(setting.Types, w.Name) })
	}

	seen := []string{interfaceOf(main.Workload(), setting.Native)}
	if slices.ContainsFunc(offered, func(w workloads.Workload) bool { return w.NeedsTxn }) {
		seen = append(seen, compareAndSet) // Transactions include conditional writes.
	}

	var again []*Space
	for _, load := range offered {
		kind := interfaceOf(load, setting.Native)
		if slices.Contains(seen, kind) {
			continue
		}
		seen = append(seen, kind)

		r := main.Request
		r.Spec.Workload = load.Name
		r.Spec.Promised = true
		w, err := exploredSpace(r)
		if err == nil {
			_, err = q.sample(slot{scenario: q.random}, w)
		}
		if err != nil {
			q.Ledger.Plan(ledger.Part(r.scope(), ledger.Feature, "the workload "+load.Name), ledger.Plan{Obstacle: err.Error()})
			continue
		}

		// An interface of its own has other claims than plain keys, at a similar cost, so it gets twice as many runs.
		// Transactions get twice the work without that.
		q.Spaces = append(q.Spaces, w)
		if kind == load.Name {
			again = append(again, w)
		}
	}
	q.Spaces = append(q.Spaces, again...)
}

func interfaceOf(w workloads.Workload, native []string) string {
	switch {
	case w.NeedsTxn:
		return transactions
	case w.NeedsWatch, slices.Contains(native, w.Name):
		return w.Name
	case w.NeedsCAS && w.Tunable:
		return compareAndSet
	}
	return plainKeys
}

// RunOf returns a run of an exploration that no slot has planned, such as a regression case. Its workload has to be one
// of the sequence's.
func (q *Sequence) RunOf(s experiment.Spec) Run {
	return Run{Spec: s, series: q.Main().Series, space: q.SpaceOf(&results.Test{Plan: s.Plan})}
}

// SpaceOf returns the space of a run's workload, or nil if the sequence does not have that workload.
func (q *Sequence) SpaceOf(t *results.Test) *Space {
	of := q.Main().Spec.Subject
	setting, _ := of.Setting(q.Main().Spec.Setting) // The space has resolved it.
	its, _ := of.Workload(t.Workload, setting)

	return xslices.Find(q.Spaces, func(w *Space) bool { return w.Workload().Name == its.Name })
}
