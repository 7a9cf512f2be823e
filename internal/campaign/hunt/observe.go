package hunt

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/clientcheck"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// observation is what a hunt keeps of a run.
type observation struct {
	run         ledger.Run // decides the verdict; the other fields guide the search and describe it
	err         error      // that ended the run
	test        results.Test
	listed      []nemesis.Spec // its fault list
	ops         int
	hash        string                    // of the history; "" if the run failed before it had one
	faults      []string                  // its listed kinds of fault, or the variants that the user has named
	idle        string                    // why it tested too little; "" if it did not
	cause       checkers.Cause            // the kind of that reason
	unpromised  map[checkers.Claim]string // the reason for each such claim among the answers
	quorums     quorum.Sizes
	behaviours  []string
	exposures   []exposure
	expected    []Expected
	injected    []string          // the faults that it had, as in Question.Pool
	cover       *instrument.Cover // nil once the report has it
	reached     bool              // it met the conditions of its scenario, and the essential faults took effect
	unbuilt     error             // why its programs, its world or its client are unusable
	unstarted   bool              // see ScenarioRuns
	leaders     Leaders
	failure     *Failure
	sourceOnly  bool        // it only provided crash points, and need not be decided
	planned     planner.Run // its entry is nil in a targeted run, and in a known case
	slot        planner.Slot
	from        lead                  // of a targeted run
	crashPoints *crashpoints.Coverage // of the step before it; nil: there was none

	// For the log of the hunt; see Entry.
	number, fresh int
	length        time.Duration
	failureReport string

	// For real time.
	path      string // of its run directory, or ""
	took      time.Duration
	timings   Timings
	episodes  int    // of faults that took effect and healed
	misplaced string // see misplacedData
}

// exposure is a [harness.Exposure] whose time is relative to the start of the fault phase.
type exposure struct {
	harness.Exposure
	key int // its number in the workload; -1: the store's keys are not the workload's
}

// observe executes a run and summarizes it.
func (h *hunter) observe(ctx context.Context, planned planner.Run) *observation {
	o, _ := h.observeWith(ctx, planned, h.Run)
	return o
}

// observeWith is observe with other options. It also returns the outcome, which may be nil.
func (h *hunter) observeWith(
	ctx context.Context, planned planner.Run, options experiment.Options,
) (*observation, *trial.Outcome) {
	s := planned.Spec
	o := &observation{test: Record(s), planned: planned}
	options.Reach, s.Sampled = true, true
	run, err := s.Resolve()
	if err != nil {
		return h.failedToPlan(ctx, s, err), nil
	}
	out, err := h.execute(ctx, run, options, o)
	o.err = err
	w := h.plan.SpaceOf(&o.test)
	o.run = campaign.Classify(ctx, &s, out, err, func(c checkers.Claim) bool {
		d, _ := checkers.Define(c)
		needsFreeze := d.Stillness != nil && !s.Freeze && s.Claims == nil
		unasked := needsFreeze && out.Result(c).Verdict == checkers.Unknown
		return !unasked && w.Counts(run, c)
	})
	o.run.Series = h.report.series()
	if planned.Entry != nil {
		planned.Mark(&o.run, err)
		o.reached = planned.Reached(&o.run)
	}
	if out != nil {
		o.test.UntilExcepted = out.Record().UntilExcepted
	}
	o.failure = o.newFailure(err)
	if out == nil {
		o.idle = o.run.Untested
		if errors.Is(err, clientcheck.ErrClient) {
			o.unbuilt = err
		}
		return o, nil
	}
	if o.failure != nil {
		o.failure.logged = campaign.LoggedPatterns(out)
	}
	o.measure(run, out)
	o.noteFaults(h.report.Faults)
	o.notePromises(w, run)
	broken := o.run.Status() == tally.Broken
	repeatable := !h.report.inRealTime()
	if broken && !repeatable {
		o.failure.Test, o.failure.outcome = out.Record(), out
	}
	switch early := out.Run.Stopped || out.Run.Account.EndedEarly != ""; {
	case early && broken: // the violation has left other claims undecided
		undecided := func(a ledger.Answer) bool { return a.Verdict == checkers.Unknown }
		o.run.Answers = slices.DeleteFunc(o.run.Answers, undecided)
		if repeatable {
			o.idle, o.cause = "", ""
		}
	case early && repeatable:
		o.cause = endedEarly
	}
	if broken && h.Log != nil {
		o.failureReport = out.Story()
	}
	return o, out
}

// failedToPlan returns a run that could not be executed.
func (h *hunter) failedToPlan(ctx context.Context, s experiment.Spec, err error) *observation {
	o := &observation{test: Record(s), err: err, run: campaign.Classify(ctx, &s, nil, err, nil)}
	o.run.Series = h.report.series()
	o.failure = o.newFailure(err)
	return o
}

// measure records what a run has shown apart from its verdict.
func (o *observation) measure(run *experiment.Run, out *trial.Outcome) {
	o.ops, o.hash, o.behaviours = len(out.Run.History.Ops), out.Hash, append(Behaviours(out), o.behaviours...)
	if l := out.Run.Account.Leadership; l != nil && l.Polled && l.Checks > 0 {
		o.leaders, o.timings.Failover = Leaders{1, l.Changes, l.Targeted}, l.Failover
	}
	if o.ops > 0 {
		o.length = time.Duration(out.Run.History.Ops[o.ops-1].Call)
	}
	for _, x := range out.Exposures {
		x.At -= out.Run.Start + int64(o.test.Before)
		o.exposures = append(o.exposures, exposure{x, slices.Index(out.Run.History.Keys, x.Key)})
	}
	o.listed, o.expected = run.Faults(), coverage.ExpectedIn(out)
	if o.run.Untested != "" {
		o.idle, o.cause = o.run.Untested, cmp.Or(out.Result(checkers.Tested).Causes...)
	}
	d := run.Deployed()
	o.quorums = quorum.Sizes{N: d.N, R: d.R, W: d.W}
}

// noteFaults records the faults of a run, and keeps its evidence only by kind and for the named variants.
func (o *observation) noteFaults(named []string) {
	o.injected = xslices.Without(o.run.Verified, ledger.NoFault)
	for _, f := range o.listed {
		name := ledger.FaultName(f)
		if o.idle == "" && !slices.Contains(o.run.Verified, name) {
			continue
		}
		if !slices.Contains(named, name) {
			name = f.Kind
		}
		o.faults = xslices.AppendNew(o.faults, name)
	}
	// This also drops a drawn fault that met nothing in a run that tested enough. It may not apply to the subject,
	// and is then reported as not covered.
	tracked := slices.Concat([]string{ledger.NoFault}, named, o.faults)
	o.run.Verified = xslices.Intersect(o.run.Verified, tracked)
	o.run.Unverified = xslices.Intersect(o.run.Unverified, tracked)
}

// broken returns the claims that the run broke, the most serious first.
func (o *observation) broken() (claims []checkers.Claim) {
	for _, f := range o.run.Findings {
		if f.Claim != "" {
			claims = append(claims, f.Claim)
		}
	}
	return claims
}

// moot reports whether claims were named, and the run decided none of them.
func (o *observation) moot() bool {
	decided := func(c checkers.Claim) bool { return o.run.Verdict(c) != checkers.Unknown }
	return len(o.test.Claims) > 0 && !slices.ContainsFunc(o.test.Claims, decided)
}

// Record returns what decides a run, as [experiment.FromRecord] reads it.
func Record(s experiment.Spec) results.Test {
	schedule, _ := nemesis.Encode(s.Schedule) // a fault that cannot be stored is not drawn
	return results.Test{Schema: formats.Test.Current, Name: s.Name(), World: s.World, Subject: s.Subject.Name,
		Plan: s.WithWaits().Plan, Schedule: schedule}.Synced()
}

// newFailure returns the findings of a run that ended with an error or none. It returns nil if there are none.
func (o *observation) newFailure(err error) *Failure {
	if len(o.run.Findings) == 0 {
		return nil
	}
	f := Failure{Runs: 1, Test: o.test, Path: o.path, Findings: o.run.Findings}.about(0)
	switch {
	case f.Claim != "":
	case trial.UnsavedStart(err):
		f.Cause, f.start = "failed-start", err
	case errors.Is(err, harness.ErrStandstill):
		f.Cause = "standstill"
	default:
		f.Cause = "run-failed"
	}
	return &f
}
