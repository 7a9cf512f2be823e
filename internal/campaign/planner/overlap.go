package planner

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Runs in real time overlap, and may then take resources from each other. Such a run is not entered, but repeated
// alone. A run with a violation or an anomaly is always entered: the checkers withdraw those that overload explains.

// disturbed reports whether other runs may have kept a run from a verdict.
func disturbed(ctx context.Context, run *Run, r *Result) bool {
	if !workpool.Overlapped(ctx) || r.Unexplained != "" {
		return false
	}

	switch r.Status() {
	case tally.Failed:
		return !errors.Is(r.Err, harness.ErrExited)
	case tally.Unknown:
		if r.Outcome == nil || run.series.OneSided {
			return false
		}
		return overloaded(r.Outcome.Run, run.Entry == nil)
	}
	return false
}

// overloaded reports whether the nodes may have lost a quarter of a run's time. If strict is set, any loss counts.
func overloaded(run *harness.Result, strict bool) bool {
	var lost time.Duration
	for _, o := range run.Account.Overloads {
		lost += o.Lost()
	}
	return lost > time.Duration(run.History.End())/4 || (strict && lost > 0)
}

// repeatAlone queues a disturbed run again.
func (p *Plan) repeatAlone(run Run, r *Result) {
	r.Discard()
	p.shared.running--

	run.alone = true
	if r.Err != nil { // The error may be real, so the campaign must not hold without the repetition.
		run.Priority = Needed
		p.ledger.Plan(run.series, ledger.Plan{Needed: true})
	}
	p.disturbed = append(p.disturbed, run)
}

// nextDisturbed returns a run to repeat. Running alone stops all others, so aimed runs wait until those are done.
func (p *Plan) nextDisturbed(admits func(*Run) bool) (Run, bool) {
	for i, run := range p.disturbed {
		due := run.Entry == nil || run.IsProbe() || len(p.queue) == 0

		// If a budget could refuse a needed repetition, other runs of the series would hide the error.
		if run.Priority == Needed || (due && admits(&run)) {
			p.disturbed = slices.Delete(p.disturbed, i, i+1)
			return run, true
		}
	}
	return Run{}, false
}
