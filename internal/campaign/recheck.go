package campaign

import (
	"context"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/confidence"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results/rundir"
)

// Cases returns the failures that a known run had.
func (k *Known) Cases() (all []ledger.Case) {
	kinds := k.Test.Failures
	if kinds == nil { // earlier releases stored only the claims, and the detail of the first
		for _, c := range k.Claims {
			kinds = append(kinds, failure.Kind{Claim: c})
		}
		if len(kinds) > 0 {
			kinds[0].Detail = k.Detail
		}
	}
	for _, kind := range kinds {
		all = append(all, ledger.Case{Key: ledger.KeyOf(k.Test.Setting, kind), Name: k.Name})
	}
	return all
}

// Executor executes and classifies a run, and returns the hash of its history, or "".
type Executor func(context.Context, experiment.Spec) (run ledger.Run, hash string)

// Recheck runs a known failure again, starting with its spec s. It calls execute for one run at a time, and
// stops after the first that has a finding, which the caller enters and reports. It returns the evidence
// that the failure is fixed, for [ledger.Ledger.Know].
//
// Any edit can give the stored seed a history without the failure, so Recheck goes on with variations. It ends
// when so many have held that the stored rate would have shown the failure, or at the world's limit. Without
// a stored rate, no number of runs shows that the failure is fixed.
func (k *Known) Recheck(ctx context.Context, s experiment.Spec, execute Executor) ledger.Recheck {
	return k.RecheckParallel(ctx, s, 1, func(ctx context.Context, s experiment.Spec) Rechecked {
		return func() (ledger.Run, string) { return execute(ctx, s) }
	})
}

// Rechecked returns the results of an [Executor].
type Rechecked func() (run ledger.Run, hash string)

// RecheckParallel is [Known.Recheck] with up to jobs concurrent calls of execute. It calls their results in order on
// the caller's goroutine, and only for the runs that Recheck would have made.
func (k *Known) RecheckParallel(
	ctx context.Context, s experiment.Spec, jobs int, execute func(context.Context, experiment.Spec) Rechecked,
) ledger.Recheck {
	run, hash := execute(ctx, s)()
	sameHistory := hash != "" && hash == k.Test.HistoryHash
	if endsSearch(run) || (sameHistory && k.Test.Recurrence == nil) {
		return ledger.Recheck{}
	}
	search := k.planSearch(s)
	evidence := ledger.Recheck{Needed: search.needed}
	specs := []variable{search.of}
	vary(ctx, specs, search.runs, jobs, func(ctx context.Context, _ int, varied experiment.Spec) Delivery {
		result := execute(ctx, varied)
		return func() bool {
			run, _ := result()
			if endsSearch(run) {
				return false
			}
			if k.heldIn(run.AsRepetition(search.failed, k.Claims...)) {
				evidence.Held++
			}
			return !evidence.Sufficient()
		}
	})
	return evidence
}

// Remeasure returns the present rate of a simulated failure in the variations for which it has a stored rate, or nil.
func (k *Known) Remeasure(ctx context.Context, s experiment.Spec, symptom failure.Kind) *rundir.Recurrence {
	of, measured := k.specToVary(s)
	if !measured {
		return nil
	}
	return measure(ctx, symptom, experiment.Options{}, 1, of)
}

func endsSearch(run ledger.Run) bool { return len(run.Findings) > 0 || run.Stopped }

func (k *Known) heldIn(run ledger.Run) bool {
	undecided := func(c checkers.Claim) bool { return run.Verdict(c) != checkers.Held }
	return run.Status() == tally.Held && !slices.ContainsFunc(k.Claims, undecided)
}

// search is the plan for the variations of a known failure.
type search struct {
	of     variable
	runs   int              // at most
	needed int              // see ledger.Recheck
	failed failure.Activity // see ledger.Run.AsRepetition
}

func (k *Known) planSearch(s experiment.Spec) search {
	of, measured := k.specToVary(s)
	of.spec.InSeries = true
	least, most := variationLimits(&of.spec)
	if !measured {
		// Simulated series start at seed 1 by default, so a high seed suggests a rare failure. Random
		// seeds and those of nightly runs are far higher, and suggest nothing.
		const highestCounted = 100_000
		runs := least
		if experiment.Simulated(s.World) && s.Seed <= highestCounted {
			runs = max(least, 4*int(min(s.Seed, uint64(most/4))))
		}
		return search{of: of, runs: runs}
	}
	rate := k.Test.Recurrence
	plan := search{of: of, runs: most, failed: rate.Activity}
	for n := 1; n <= most; n++ {
		if confidence.AsFew(0, n, rate.Failed, rate.Runs) < Significance {
			// A margin of two, because an edit may also lower the rate. Up to half of the runs may be undecided.
			plan.needed, plan.runs = min(2*n, (n+most)/2), min(4*n, most)
			break
		}
	}
	return plan
}

// specToVary returns the spec whose seed is varied, and whether the stored rate applies to it.
func (k *Known) specToVary(s experiment.Spec) (_ variable, measured bool) {
	if rate := k.Test.Recurrence; rate != nil && rate.Failed >= 0 && rate.Failed <= rate.Runs {
		if rate.Plan == nil {
			return variable{spec: s}, true
		}
		t := k.Test.Synced()
		t.Plan, t.Schedule = *rate.Plan, rate.Schedule
		t.Claims, t.Checker, t.Release = s.Claims, s.Checker, s.Release
		// This plan may have faults that the subject no longer supports, or that its promise now excepts.
		spec, err := currentSpec(t, s.Subject)
		if err == nil && (Promised(&spec) || !Promised(&s)) && (rate.Exposure == "" || reportsExposures(&spec)) {
			spec.Budget = s.Budget
			return variable{spec: spec, exposure: rate.Exposure}, true
		}
	}
	unshrunk := s
	unshrunk.SetDuration(s.Duration())
	shrunk := s.MaxOps > 0 || s.Before != unshrunk.Before || s.Recovery != unshrunk.Recovery
	if shrunk && len(k.Claims) > 0 {
		return variable{spec: Widened(s, k.Claims[0])}, false
	}
	return variable{spec: s}, false
}

// Promised reports whether the setting promises all claims that a spec names, under its faults.
func Promised(s *experiment.Spec) bool {
	return !slices.ContainsFunc(s.Claims, func(c checkers.Claim) bool {
		x, err := s.Expect(c)
		promised := x.Holds || slices.Contains(s.UntilExcepted, c)
		return err != nil || !promised
	})
}
