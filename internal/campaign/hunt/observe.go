package hunt

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// observation is what a hunt keeps of a run.
type observation struct {
	test          results.Test
	listed        []nemesis.Spec // its fault list
	ops           int
	hash          string         // of the history; "" if the run failed before it had one
	faults        []string       // its listed kinds of fault, or the variants that the user has named
	idle          string         // why it tested too little; "" if it did not
	cause         checkers.Cause // the kind of that reason
	moot          bool           // claims were named, and it decided none of them
	answers       []checkers.Result
	unpromised    map[checkers.Claim]string // the reason for each such claim among the answers
	quorums       quorum.Sizes
	crossCheck    checkers.CrossCheck
	behaviours    []string
	exposures     []exposure
	expected      []Expected
	injected      []string          // the faults that it had, as in Question.Pool
	cover         *instrument.Cover // nil once the report has it
	firstVerified bool              // the first entry of its list took effect
	unbuilt       error             // why its programs could not be built, or its world is missing
	unstarted     bool              // see ScenarioRuns
	leaders       Leaders
	failure       *Failure
	from          lead                  // what it was made from
	crashPoints   *crashpoints.Coverage // of the step before it; nil: there was none

	// For the log of the hunt; see Entry.
	number, fresh int
	length        time.Duration
	broken        []checkers.Claim
	failureReport string

	// For real time.
	path         string // of its run directory, or ""
	took         time.Duration
	timings      Timings
	episodes     int  // of faults that took effect and healed
	cutOff       bool // it was stopped before it had a verdict
	mayLackFault bool // it did not start, possibly because the machine cannot inject its faults
}

// exposure is a [harness.Exposure] whose time is relative to the start of the fault phase.
type exposure struct {
	harness.Exposure
	key int // its number in the workload; -1: the store's keys are not the workload's
}

// observe executes a run and summarizes it.
func (h *hunter) observe(ctx context.Context, s experiment.Spec) *observation {
	o, _ := h.observeWith(ctx, s, h.Run)
	return o
}

// observeWith is observe with other options. It also returns the outcome, which may be nil.
func (h *hunter) observeWith(
	ctx context.Context, s experiment.Spec, options experiment.Options,
) (*observation, *trial.Outcome) {
	o := &observation{test: Record(s)}
	options.Reach, s.Sampled = true, true
	logs := logReader{secrets: redact.New(s.Subject.Secrets), seen: map[string]bool{}}
	if h.swarm.servers {
		o.cover = new(instrument.Cover)
		options.Cover, options.LogLines = o.cover, logs.line
	}
	w := h.swarmOf(&o.test)
	if h.Log != nil && !w.real && !s.Told() { // no command repeats it, only the plan in its entry
		options.Replay = []string{}
	}
	run, err := s.Resolve()
	var out *trial.Outcome
	if err == nil && w.real {
		out, err = h.executeInRealTime(ctx, run, options, o)
	} else if err == nil {
		built := !h.swarm.servers
		options.Built = func() {
			if built = true; h.Run.Built != nil {
				h.Run.Built()
			}
		}
		if out, err = run.Execute(ctx, options); !built {
			o.unbuilt = err
		}
	}
	if err != nil {
		o.failure = failed(s, err)
		o.failure.Path = o.path
	}
	if out == nil {
		return o, nil
	}
	o.ops, o.hash, o.behaviours = len(out.Run.History.Ops), out.Hash, append(Behaviours(out), logs.behaviours()...)
	o.crossCheck = checkers.CrossCheckOf(out.Results)
	if l := out.Run.Account.Leadership; l != nil && l.Polled && l.Checks > 0 {
		o.leaders, o.timings.Failover = Leaders{1, l.Changes, l.Targeted}, l.Failover
	}
	if o.ops > 0 {
		o.length = time.Duration(out.Run.History.Ops[o.ops-1].Call)
	}
	if o.cover != nil {
		o.cover.Nodes = nil
	}
	for _, x := range out.Exposures {
		x.At -= out.Run.Start + int64(s.Before)
		o.exposures = append(o.exposures, exposure{x, slices.Index(out.Run.History.Keys, x.Key)})
	}
	o.listed, o.expected = run.Faults(), expectedIn(out.Run.Account)
	tested := out.Result(checkers.Tested)
	for i, f := range o.listed {
		unverified := func(name string) bool { return name == f.Kind || strings.HasPrefix(name, f.Told().String()) }
		if tested.Verdict == checkers.Held && slices.ContainsFunc(tested.Unverified, unverified) {
			continue
		}
		o.firstVerified = o.firstVerified || i == 0
		name := f.Kind
		if variant := requestName(f); slices.Contains(h.report.Faults, variant) {
			name = variant
		}
		if !slices.Contains(o.faults, name) {
			o.faults = append(o.faults, name)
		}
	}
	for _, e := range run.Schedule() {
		if f := nemesis.SpecOf(e.Fault).Told(); !slices.Contains(tested.Unverified, f.String()) && !slices.Contains(tested.Unverified, f.Kind) {
			o.injected = append(o.injected, f.String(), f.Kind)
		}
	}
	if tested.Verdict != checkers.Held {
		o.idle, o.cause = tested.Reason, cmp.Or(tested.Causes...)
	}
	o.answers = slices.DeleteFunc(slices.Clone(out.Results), func(r checkers.Result) bool {
		d, _ := checkers.Define(r.Claim)
		unasked := r.Verdict == checkers.Unknown && d.Stillness != nil && !s.Freeze && s.Claims == nil // only frozen faults decide it
		return r.Claim == checkers.Tested || unasked || !w.counts(run, r.Claim)
	})
	o.moot = len(s.Claims) > 0 && !slices.ContainsFunc(o.answers, func(r checkers.Result) bool {
		return r.Verdict != checkers.Unknown && slices.Contains(s.Claims, r.Claim)
	})
	for _, r := range out.Broken() {
		if !w.counts(run, r.Claim) || o.cutOff && !brokenForGood(r.Claim) {
			continue
		}
		if o.broken = append(o.broken, r.Claim); len(o.broken) == 1 {
			o.failure = &Failure{Claim: r.Claim, Cause: w.causeOf(r, out), Reason: r.Reason, Runs: 1, Test: o.test}
		}
	}
	o.notePromises(w, run)
	d := run.Deployed()
	o.quorums = quorum.Sizes{N: d.N, R: d.R, W: d.W}
	if f := o.failure; o.broken != nil && w.real {
		o.cutOff, f.Path, f.Test, f.outcome = false, o.path, out.Record(), out
	}
	switch early := out.Run.Stopped || out.Run.Account.EndedEarly != ""; {
	case early && o.broken != nil: // the violation has left other claims undecided
		o.answers = slices.DeleteFunc(o.answers, func(r checkers.Result) bool { return r.Verdict == checkers.Unknown })
		if !w.real {
			o.idle, o.cause = "", ""
		}
	case early && !w.real:
		o.cause = endedEarly
	}
	if o.broken != nil && h.Log != nil {
		o.failureReport = out.Story()
	}
	return o, out
}

// causeOf returns [Failure.Cause] for a violation.
func (w *swarm) causeOf(r *checkers.Result, out *trial.Outcome) string {
	detail := r.Detail
	if r.Claim == checkers.NoCrash && w.servers {
		detail = crashTemplate(out.Run.Account)
	}
	return strings.TrimSuffix(string(r.Code)+": "+detail, ": ")
}

// Record returns what decides a run, as [experiment.FromRecord] reads it.
func Record(s experiment.Spec) results.Test {
	schedule, _ := nemesis.Encode(s.Schedule) // a fault that cannot be stored is not drawn
	return results.Test{Schema: formats.Test.Current, Name: s.Name(), World: s.World, Subject: s.Subject.Name,
		Plan: s.WithWaits().Plan, Schedule: schedule}.Synced()
}

// failed describes a run that could not be carried out.
func failed(s experiment.Spec, err error) *Failure {
	reason, _, _ := strings.Cut(err.Error(), "\n") // a stack trace differs between runs
	f := &Failure{Cause: "run-failed", Reason: reason, Runs: 1, Test: Record(s)}
	switch {
	case trial.UnsavedStart(err):
		f.Cause, f.start = "failed-start", err
	case errors.Is(err, harness.ErrStandstill):
		f.Cause = "standstill"
	}
	return f
}
