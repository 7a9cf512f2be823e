package hunt

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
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
	planner.Result // decides the verdict; the other fields guide the search and describe it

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
	exposures   []harness.Exposure // see campaign.Exposures
	expected    []Expected
	unbuilt     error // why its programs, its world or its client are unusable
	leaders     Leaders
	failure     *Failure
	sourceOnly  bool                  // it only provided crash points, and need not be decided
	planned     planner.Run           // its entry is nil in a targeted run, and in a known case
	from        lead                  // of a targeted run
	crashPoints *crashpoints.Coverage // of the step before it; nil: there was none

	// For the log of the hunt; see Entry.
	fresh         int
	length        time.Duration
	failureReport string

	// For real time.
	timings   Timings
	episodes  int    // of faults that took effect and healed
	misplaced string // see misplacedData
}

// observe executes a run and summarizes it.
func (h *hunter) observe(ctx context.Context, planned planner.Run) *observation {
	return h.observeWith(ctx, planned, h.Run)
}

// observeWith is observe with other options.
func (h *hunter) observeWith(ctx context.Context, planned planner.Run, options experiment.Options) *observation {
	s := &planned.Spec
	s.Sampled = true
	run, err := s.Resolve()
	if err != nil {
		return failedToPlan(ctx, planned, err)
	}
	s.Schedule = run.Schedule() // A failure is stored with its schedule.

	o := &observation{test: Record(*s), planned: planned}
	options.Reach = true
	out, err := h.execute(ctx, run, options, o)
	o.classify(ctx, out, err)
	if errors.Is(err, clientcheck.ErrClient) && out == nil && !o.Excused() {
		o.unbuilt = err
	}
	if out == nil {
		return o
	}

	o.measure(run, out)
	o.noteFaults(h.report.Faults)
	o.notePromises(h.plan.SpaceOf(&o.test), run)

	broken := o.Status() == tally.Broken
	if broken && !h.world.Simulated { // It cannot be repeated.
		o.failure.Test = out.Record()
		o.failure.outcome = out
	}
	if broken && h.Log != nil {
		o.failureReport = out.Story()
	}

	// A simulated run ends early to save time, which is no shortcoming once it has a violation.
	if early := out.Run.Stopped || out.Run.Account.EndedEarly != ""; early && h.world.Simulated {
		o.cause = endedEarly
		if broken {
			o.idle = ""
			o.cause = ""
		}
	}
	return o
}

// classify completes the result of a run, whose directory, coverage and time are already known.
func (o *observation) classify(ctx context.Context, out *trial.Outcome, err error) {
	r := o.planned.Classify(ctx, out, err)
	r.Dir = o.Dir
	r.Cover = o.Cover
	r.Elapsed = o.Elapsed
	o.Result = r

	if out != nil {
		o.test.UntilExcepted = out.Record().UntilExcepted
	}
	o.failure = o.newFailure()
	switch {
	case o.Excused():
		o.idle = o.Reason()
	case !o.OffTarget:
		o.idle = o.Untested
	}
}

// failedToPlan returns a run that could not be executed.
func failedToPlan(ctx context.Context, planned planner.Run, err error) *observation {
	o := &observation{test: Record(planned.Spec), planned: planned}
	o.classify(ctx, nil, err)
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
	o.exposures = campaign.Exposures(out)
	o.listed, o.expected = run.Faults(), coverage.ExpectedIn(out)
	if o.Untested != "" && !o.OffTarget {
		o.cause = cmp.Or(out.Result(checkers.Tested).Causes...)
	}
	d := run.Deployed()
	o.quorums = quorum.Sizes{N: d.N, R: d.R, W: d.W}
}

// noteFaults records the faults of a run by kind, apart from the named variants.
func (o *observation) noteFaults(named []string) {
	for _, f := range o.listed {
		name := ledger.FaultName(f)
		if o.idle == "" && !slices.Contains(o.Verified, name) {
			continue
		}
		if !slices.Contains(named, name) {
			name = f.Kind
		}
		o.faults = xslices.AppendNew(o.faults, name)
	}
}

// broken returns the claims that the run broke, the most serious first.
func (o *observation) broken() (claims []checkers.Claim) {
	for _, f := range o.Failures() {
		if f.Claim != "" {
			claims = append(claims, f.Claim)
		}
	}
	return claims
}

// moot reports whether claims were named, and the run decided none of them.
func (o *observation) moot() bool {
	decided := func(c checkers.Claim) bool { return o.Verdict(c) != checkers.Unknown }
	return len(o.test.Claims) > 0 && !slices.ContainsFunc(o.test.Claims, decided)
}

// Record returns what decides a run, as [experiment.FromRecord] reads it.
func Record(s experiment.Spec) results.Test {
	schedule, _ := nemesis.Encode(s.Schedule) // a fault that cannot be stored is not drawn
	return results.Test{Schema: formats.Test.Current, Name: s.Name(), World: s.World, Subject: s.Subject.Name,
		Plan: s.WithWaits().Plan, Schedule: schedule}.Synced()
}

// newFailure returns the failures of the run, or nil if it has none.
func (o *observation) newFailure() *Failure {
	if len(o.Failures()) == 0 {
		return nil
	}

	f := Failure{Runs: 1, Test: o.test, Findings: o.Findings, logged: o.Logged}.about(0)
	if o.Dir != nil {
		f.Path = o.Dir.Path()
	}
	switch {
	case f.Claim != "":
	case trial.UnsavedStart(o.Err):
		f.Cause, f.start = "failed-start", o.Err
	case errors.Is(o.Err, harness.ErrStandstill):
		f.Cause = "standstill"
	default:
		f.Cause = "run-failed"
	}
	return &f
}
