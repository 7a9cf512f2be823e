package planner

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// Runs in real time overlap, and may then take resources from each other. Such a run is not entered, but repeated
// alone. A run with a violation or an anomaly is always entered. The checkers withdraw a missed bound that overload
// may explain, so only a repetition that meets the bound lets the campaign hold.

// disturbed reports whether other work may have kept a run from a verdict.
func disturbed(ctx context.Context, run *Run, r *Result) bool {
	if run.alone || r.Unexplained != "" {
		return false
	}
	if missedBound(r) != "" {
		return true
	}
	if !workpool.Overlapped(ctx) {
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

// missedBound describes a promised bound that a run without a failure has missed under overload, or returns "".
func missedBound(r *Result) string {
	if r.Outcome == nil || len(r.Findings) > 0 || r.Ignored || r.Stopped || r.unsupported != "" {
		return ""
	}

	for _, result := range r.Outcome.Results {
		// A single delay explains a failed call, and a busy machine has one in most runs.
		withdrawn := result.Code == checkers.Overloaded && result.Claim != checkers.Available
		if withdrawn && Promises(&r.Spec)(result.Claim) {
			return string(result.Claim) + ": " + result.Reason
		}
	}
	return ""
}

// overloaded reports whether the nodes may have lost a quarter of a run's time. If strict is set, any loss counts.
func overloaded(run *harness.Result, strict bool) bool {
	lost := xslices.Sum(run.Account.Overloads, harness.Overload.Lost)
	return lost > time.Duration(run.History.End())/4 || (strict && lost > 0)
}

// repeatAlone queues a disturbed run again.
func (p *Plan) repeatAlone(run Run, r *Result) {
	r.Discard()
	p.shared.running--

	run.alone = true
	if r.Err != nil || missedBound(r) != "" { // It may be real, so the campaign must not hold without the repetition.
		run.Priority = Needed
		p.ledger.Plan(run.series, ledger.Plan{Needed: true})
	}
	p.disturbed = append(p.disturbed, run)
}

// nextDisturbed returns a run to repeat. Running alone stops all others, so an aimed run waits for those of its rank.
func (p *Plan) nextDisturbed(admits func(*Run) bool) (Run, bool) {
	for i, run := range p.disturbed {
		due := run.Entry == nil || run.IsProbe() || len(p.queue) == 0 || rank(p.queue[0]) > max(rank(run), 1)

		// If a budget could refuse a needed repetition, other runs of the series would hide the error.
		if run.Priority == Needed || (due && admits(&run)) {
			p.disturbed = slices.Delete(p.disturbed, i, i+1)
			return run, true
		}
	}
	return Run{}, false
}
