package gotest

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/leadership"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// series accumulates the results of a test's runs.
type series struct {
	tally.Tally
	ops, faults int
	held        []checkers.Claim
	crossCheck  checkers.CrossCheck
	leader      *harness.Leadership
	// The first undecided run.
	undecided experiment.Spec
	outcome   *trial.Outcome
}

// runAll runs the regression cases and then the seeds, and passes or fails the test.
func (k *test) runAll() {
	k.Helper()
	if k.opts.breaks == "" && experiment.Simulated(k.base.World) && !k.flags.replays() {
		k.knownCases()
	}
	var all series
	var last *trial.Outcome // the run that ended the series early
	var lastSpec experiment.Spec
	created := 0
	campaign.PoolFor(k.base.World, k.flags.jobs).Run(k.Context(), func() campaign.Job {
		if created >= k.runs && time.Since(k.began) >= k.flags.during {
			return nil
		}
		s := k.base
		s.Seed += uint64(created)
		created++
		o := experiment.Options{Replay: k.command(&s)}
		if !experiment.Simulated(s.World) { // it cannot be saved afterwards
			o.Dir = k.directory(&s)
		}
		return func(ctx context.Context) campaign.Delivery {
			result := k.execute(ctx, s, o)
			return func() bool {
				out := result()
				all.add(s, out)
				if k.opts.breaks == "" && out.Verdict == checkers.Broken ||
					out.Result(k.opts.breaks).Verdict == checkers.Broken {
					last, lastSpec = out, s
				}
				return last == nil
			}
		}
	})
	if all.crossCheck.Keys > 0 {
		k.Log(all.crossCheck)
	}
	if all.leader != nil {
		k.Log(leadership.Describe(all.leader))
	}
	switch {
	case last != nil && k.opts.breaks != "":
		k.Logf("as expected, %s is broken with seed %d: %s", k.opts.breaks, lastSpec.Seed, last.Result(k.opts.breaks).Reason)
	case last != nil:
		k.failed(lastSpec, last)
	default:
		k.conclude(&all)
	}
}

func (all *series) add(s experiment.Spec, out *trial.Outcome) {
	all.Runs++
	all.crossCheck.Add(checkers.CrossCheckOf(out.Results))
	all.leader = leadership.Sum(all.leader, leadership.Of(out.Run.Account))
	all.ops += len(out.Run.History.Ops)
	all.faults += len(out.Run.History.Faults)
	for _, r := range out.Results {
		if r.Verdict == checkers.Held && !slices.Contains(all.held, r.Claim) {
			all.held = append(all.held, r.Claim)
		}
	}
	if out.Verdict == checkers.Unknown {
		if all.Undecided++; all.outcome == nil {
			all.undecided, all.outcome = s, out
		}
	}
}

// conclude passes or fails a test in which no run broke a claim.
func (k *test) conclude(all *series) {
	k.Helper()
	runs, ops, faults := textfmt.Plural(all.Runs, "run"), textfmt.Plural(all.ops, "operation"), textfmt.Plural(all.faults, "fault")
	first, last := k.base.Seed, k.base.Seed+uint64(all.Runs)-1
	if k.opts.breaks != "" {
		k.Fatalf("none of %s broke %s, which was expected: seeds %d to %d in the %s world, %s under %s; %d undecided",
			runs, k.opts.breaks, first, last, k.base.World, ops, faults, all.Undecided)
	}
	if all.Status() != tally.Held {
		report := all.outcome.Story()
		if experiment.Simulated(k.base.World) {
			report = k.report(all.undecided, k.command(&all.undecided))
		}
		k.Fatalf("%d of %s could not be decided (%s), and none broke a promise; the first has seed %d\n\n%s",
			all.Undecided, runs, tally.Policy, all.undecided.Seed, report)
	}
	k.Logf("%s in the %s world, seeds %d to %d, %s under %s (%s): held %s",
		runs, k.base.World, first, last, ops, faults, k.base.Nemesis,
		checkers.ListClaims(checkers.SortClaims(all.held)))
	if note := k.base.EmulationNote(); note != "" {
		k.Log(note)
	}
	if all.Undecided == 0 {
		k.Log(all.Tally)
	} else {
		k.Logf("%s (%s); the first has seed %d", all.Tally, tally.Policy, all.undecided.Seed)
	}
	if left := k.unpromised(); len(left) > 0 {
		k.Logf("not checked, because the setting does not promise it under these faults: %s", checkers.ListClaims(left))
	}
}

// unpromised returns the setting's claims that are not promised under these faults.
func (k *test) unpromised() []checkers.Claim {
	d, err := k.base.Deployed()
	if err != nil || !k.base.Promised {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(d.Claimed), func(c checkers.Claim) bool { return d.Expect(c).Holds || !k.base.CanJudge(c) })
}

// execute does one run, on any goroutine. The function that it returns must be called on the test's
// goroutine: it returns the outcome, or ends the test if the run failed.
func (k *test) execute(ctx context.Context, s experiment.Spec, o experiment.Options) func() *trial.Outcome {
	var out *trial.Outcome
	var different string
	var err error
	if k.flags.twice && experiment.Simulated(s.World) {
		out, different, err = experiment.Twice(ctx, s, k.with(o))
	} else {
		out, err = experiment.Execute(ctx, s, k.with(o))
	}
	return func() *trial.Outcome {
		k.Helper()
		if err != nil {
			k.saveFailedStart(err) // err names the directory from now on
			k.Fatalf("assay: the run with seed %d failed: %v", s.Seed, err)
		}
		if different != "" {
			k.Fatalf("assay: two runs with seed %d differ, first in %s", s.Seed, different)
		}
		return out
	}
}
