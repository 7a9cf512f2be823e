package planner

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// Random faults change too often to decide some claims, such as progresses. Ordinary runs therefore owe no verdict on
// them, and the promise needs one aimed run that decides it, under any fault.

func needsSteadyFaults(c checkers.Claim) bool {
	d, _ := checkers.Define(c)
	return d.Stillness != nil
}

// aimedOnly returns such claims that the setting lists, and that the request does not leave out.
func (r *Request) aimedOnly() []checkers.Claim {
	d, _ := r.Spec.Deployed() // an invalid spec fails the first run
	return slices.DeleteFunc(slices.Clone(d.Claimed), func(c checkers.Claim) bool {
		requested := r.Spec.Claims == nil || slices.Contains(r.Spec.Claims, c)
		return !requested || !needsSteadyFaults(c)
	})
}

// decides reports whether a run is aimed at such a claim.
func (r *Run) decides(c checkers.Claim) bool {
	return r.Entry != nil && needsSteadyFaults(c) && r.Entry.Exposes(c) && slices.Contains(r.Spec.Claims, c)
}

// decidesPromise also requires that the claim is promised under the run's faults.
func (r *Run) decidesPromise(c checkers.Claim) bool {
	if !r.decides(c) {
		return false
	}
	d, _ := r.Spec.Deployed() // the run is valid
	return d.Expect(c).Holds && survivesAFault(d)
}

// requireAimedPromises enters such promises. aimed are the runs of the first round. A hunt may be too short for those.
func (q *Sequence) requireAimedPromises(aimed []Run) {
	w := q.Main()
	if w.Series.Extra || w.explores {
		return
	}

	for _, c := range w.aimedOnly() {
		series := ledger.Part(w.scope(), ledger.Promise, string(c))
		if !slices.ContainsFunc(aimed, func(run Run) bool { return run.decidesPromise(c) }) {
			q.Ledger.Plan(series, ledger.Plan{Obstacle: "it needs a long fault that the setting survives"})
			continue
		}

		q.Ledger.Plan(series, ledger.Plan{Needed: !w.Optional})
		q.aimedPromises = append(q.aimedPromises, c)
	}
}
