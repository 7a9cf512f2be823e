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

// An aimedPromise is a promise with the runs that can decide it.
type aimedPromise struct {
	series ledger.Series
	runs   []Run
}

// requireAimed enters the promises that only some of the given runs can decide.
func (p *Plan) requireAimed(aimed []Run) {
	for _, c := range p.aimedOnly() {
		series := ledger.Part(p.scope(), ledger.Promise, string(c))
		runs := slices.DeleteFunc(slices.Clone(aimed), func(run Run) bool {
			return !run.decides(c) || !Promises(&run.Spec)(c) || !toleratesAFault(&run)
		})
		if len(runs) == 0 {
			p.ledger.Plan(series, ledger.Plan{Obstacle: "it needs a long fault that the setting survives"})
			continue
		}

		p.ledger.Plan(series, ledger.Plan{Needed: !p.Optional})
		p.aimedPromises = append(p.aimedPromises, aimedPromise{series, runs})
	}
}

func toleratesAFault(run *Run) bool {
	d, _ := run.Spec.Deployed() // the run is valid
	return survivesAFault(d)
}

// retryAimedPromise returns a run for a promise that has no evidence, or nil. Its scenarios take turns.
func (p *Plan) retryAimedPromise() *retryRun {
	for _, promise := range p.aimedPromises {
		id := retryID{claim: promise.series.Name}
		attempt := p.retries[id]
		if attempt == MostAttempts || p.ledger.Covers(promise.series) {
			continue
		}

		run := promise.runs[attempt%len(promise.runs)]
		run.Spec.Seed += uint64(attempt + 1)
		if p.ledger.Counts[promise.series].Needed {
			run.Priority = Needed
		}
		return &retryRun{run, id}
	}
	return nil
}

// noteAttempt makes the verdict depend on a promise once a run has tried to decide it, even in an optional request.
func (p *Plan) noteAttempt(run *Run, r *Result) {
	for _, promise := range p.aimedPromises {
		if run.decides(checkers.Claim(promise.series.Name)) {
			p.ledger.Plan(promise.series, ledger.Plan{Needed: true, Obstacle: r.Reason()})
		}
	}
}
