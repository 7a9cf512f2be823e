package gotest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
)

// series accumulates what a test reports beside its ledger.
type series struct {
	ops, faults int
	aimed       int // runs
	cases       int // regression cases
	crossCheck  checkers.CrossCheck
	leader      *harness.Leadership
	code        coverage.Code
	accepted    acceptedFailures
	failing     []failedRun         // those with a failure that is not accepted
	distinct    []failedRun         // the unexpected violations that differ from all earlier ones
	listed      []campaign.Identity // of those
	undecided   *planner.Result     // the first such ordinary run
}

func (all *series) add(r planner.Result) {
	if out := r.Outcome; out != nil {
		all.crossCheck.Add(checkers.CrossCheckOf(out.Results))
		all.leader = leadership.Sum(all.leader, leadership.Of(out.Run.Account))
		all.ops += len(out.Run.History.Ops)
		all.faults += len(out.Run.History.Faults)
	}
	all.code.Add(r.Cover)
	if r.Entry != nil {
		all.aimed++
	} else if r.Status() == tally.Unknown && all.undecided == nil {
		all.undecided = &r
	}
}

// runAll runs the regression cases and then the seeds, and passes or fails the test.
func (k *test) runAll() {
	k.Helper()
	if !k.opts.steadyLoad && k.base.SettingDefaults().Rate == 0 {
		campaign.LightenLoad(&k.base, k.request().Pinned)
	}
	if k.opts.breaks != "" {
		k.planned += k.request().Rounds * len(catalogue.FirstRound(k.base.World))
	}
	var all series
	if k.opts.breaks == "" && experiment.Simulated(k.base.World) && !k.flags.replays() && !k.ranCases {
		all.cases = k.knownCases(&all.accepted)
	}
	request, l := k.request(), new(ledger.Ledger)
	charge := k.deadline.meter()
	request.Each = func(r planner.Result) bool {
		charge()
		all.add(r)
		coverage.ExpectLogs(l, coverage.ExpectedIn(r.Outcome))
		k.noteFailure(&all, new(k.judge(r)))
		if r.Status() == tally.Held || r.Excused() {
			r.Discard()
		}
		return all.failing == nil || k.seeksOthers(&r, len(all.failing))
	}
	if k.flags.named != "" {
		k.runNamed(&request, &all)
		return
	}

	planner.ExpectDefaults(l, k.base, k.defaultFaults)
	planner.DelegateClaims(l, k.base, k.workloads)
	if !request.AnyFault && !nemesis.IsAll(k.defaultFaults) {
		planner.ExpectUnchosen(l, k.base, "partition", "kill", "power", "pause", "link", "disk", "clock")
	}
	if !request.AnyFault {
		planner.ExpectUnchosen(l, k.base, "join", "leave", "replace")
	}

	runs := planner.Series{Ledger: l, Pool: k.pool(), Admits: k.budget()}
	runs.Add(request)
	k.progress.set("building the store for %s, and checking its client", label.World(k.base.World))
	runs.Run(k.Context())
	runs.Conclude(k.Context())
	k.runControls(&all)
	if all.failing != nil {
		k.reportFailures(&all)
		return
	}
	l = k.excuse(l, &all.accepted)
	k.failIfLate()
	k.requireHeld(l, &all)
	k.reportCut()
	k.summarize(l, &all)
}

// runNamed makes only the run that -assay.runs names.
func (k *test) runNamed(request *planner.Request, all *series) {
	k.Helper()
	name := k.flags.named
	run, found := request.Named(k.Context(), name)
	if !found {
		k.expectOtherCall("assay: this test does not plan the run " + name + ": check -run and -assay.seed, " +
			"or omit -assay.runs if the test or its subject has changed")
		return
	}
	claimed.Store(k.T, true)

	r := k.runPlanned(k.Context(), run)
	request.Each(r)
	k.runControls(all)
	if all.failing != nil {
		k.reportFailures(all)
		return
	}
	k.excuse(new(ledger.Ledger), &all.accepted)
	k.failIfLate()
	if r.Reported() && r.Outcome != nil {
		k.Fatalf("the run %s is excused in the whole test, because %s\n\n%s", name, r.Excuse.Reason, r.Outcome.Story())
	}
	if r.Status() != tally.Held && all.accepted.all == nil {
		k.Fatalf("the run %s could not be decided: %s", name, r.Reason())
	}
	if k.opts.breaks != "" {
		k.Fatalf("the run %s did not break %s, which was expected", name, k.opts.breaks)
	}
	k.Logf("%s: only the run %s, in %s. For the whole test, omit -assay.runs.",
		all.accepted.verdict(), name, label.World(k.base.World))
}

// noteFailure records the failures of a run. It announces an unexpected violation, unless that is accepted or resembles
// an earlier one.
func (k *test) noteFailure(all *series, r *failedRun) {
	if len(r.Failures()) == 0 {
		return
	}
	all.accepted.add(r)
	if len(r.Open) == 0 {
		return
	}

	all.failing = append(all.failing, *r)
	f, identities := k.decisive(r.Open), k.identities(r)
	if f.Claim == "" || k.expects(f) || !identities[0].IsNew(all.listed) {
		return
	}

	all.distinct = append(all.distinct, *r)
	all.listed = append(all.listed, identities...)
	k.announce(r)
}

// seeksOthers reports whether a test that has failed goes on after a run, because the store may have several bugs.
func (k *test) seeksOthers(last *planner.Result, failures int) bool {
	const mostFailures = 20 // One bug may break every run.
	leavesTime := k.deadline.limit(k.shrink) == k.shrink && k.flags.during == 0
	return experiment.Simulated(k.base.World) && k.opts.breaks == "" && last.Err == nil && leavesTime &&
		failures < mostFailures && !k.flags.replays()
}

// identities returns the failures of a run, beginning with the decisive one.
func (k *test) identities(r *failedRun) (all []campaign.Identity) {
	s := r.Spec
	s.Schedule, _ = s.Faults() // An invalid list has ended the run.
	record := hunt.Record(s)

	for _, f := range slices.Concat([]ledger.Finding{k.decisive(r.Open)}, r.Open) {
		all = append(all, campaign.IdentityOf(ledger.KeyOf(s.Setting, f.Kind), &record))
	}
	return all
}

// decisive returns the finding of a run that decides the test. An expected violation explains a broken
// invariant or assertion of the same run, but not a crash.
func (k *test) decisive(findings []ledger.Finding) ledger.Finding {
	for _, claim := range []checkers.Claim{checkers.NoCrash, k.opts.breaks} {
		for _, f := range findings {
			if f.Claim == claim {
				return f
			}
		}
	}
	return findings[0]
}

// reportFailures fails the test, unless the decisive failure of each run is the one that it expects.
func (k *test) reportFailures(all *series) {
	k.Helper()
	k.logAccepted(&all.accepted)
	for _, r := range all.failing {
		if r.Err != nil && !r.Stopped {
			k.saveFailedStart(r.Err) // the error names the directory from now on
			k.Errorf("assay: the run with seed %d failed: %v", r.Spec.Seed, r.Err)
		}
		if f := k.decisive(r.Open); k.expects(f) {
			k.logWrapped(fmt.Sprintf("as expected, %s is broken with seed %d. %s", f.Claim, r.Spec.Seed, f.Sentence))
		}
	}
	if all.distinct == nil {
		if all.failing[0].Err != nil {
			k.FailNow()
		}
		return
	}

	for _, r := range all.distinct[1:] {
		f := k.decisive(r.Open)
		k.Errorf("%s is also broken with seed %d\n%s", f.Claim, r.Spec.Seed, r.brief(f))
	}

	first := &all.distinct[0]
	if first.Entry != nil {
		k.logWrapped(fmt.Sprintf("the aimed run %s failed. %s", first.Entry.Name, first.Entry.Doc))
	}
	k.explainObstacles(first)

	// Shrinking keeps only the first crash of a run.
	if f := k.decisive(first.Open); first.follows(f) {
		k.suggest(k.suggestions(first), all.failing)
		k.Fatalf("%s is broken with seed %d, after an accepted failure\n%s", f.Claim, first.Spec.Seed, first.brief(f))
	}
	if !experiment.Simulated(first.Spec.World) {
		k.suggest(k.suggestions(first), all.failing)
		k.Fatalf("\n%s", first.Outcome.Story()) // it cannot be repeated
	}
	k.broke(first, all.failing)
}

// undecidedReport returns a paragraph with the report of a run, or "" for nil.
func (k *test) undecidedReport(r *planner.Result) string {
	k.Helper()
	switch {
	case r == nil:
		return ""
	case experiment.Simulated(r.Spec.World):
		return "\n\n" + k.report(r.Spec, k.saveOptions(k.command(&r.Spec)))
	}
	return "\n\n" + r.Outcome.Story()
}

// runPlanned does one run of the series, on a worker.
func (k *test) runPlanned(ctx context.Context, run planner.Run) planner.Result {
	s := run.Spec
	o := experiment.Options{Replay: k.commandOf(&run)}
	// The other claims of a run still matter after an accepted violation.
	o.FailFast = k.opts.breaks == "" && k.acceptances.entries == nil
	if !experiment.Simulated(s.World) { // it cannot be saved afterwards
		o.Dir = k.directory(&s)
	}

	// Coverage needs a flag, because it costs about a tenth more CPU time.
	if k.flags.details && experiment.WorldNamed(s.World).Compiled {
		o.Cover = new(instrument.Cover)
	}

	o.Built = sync.OnceFunc(func() { k.progress.startRun(&run) })
	out, err := k.execute(ctx, s, o)
	r := run.Classify(ctx, out, err)
	r.Dir = o.Dir
	r.Cover = o.Cover
	k.announceIfDelayed(&r)
	return r
}

// execute does one run, on any goroutine, unless the deadline refuses it.
func (k *test) execute(ctx context.Context, s experiment.Spec, o experiment.Options) (out *trial.Outcome, err error) {
	if !k.deadline.admits(campaign.NominalTime(&s)) {
		return nil, errNoTime
	}
	began := time.Now()
	var loadBegan time.Time // which is after the builds of programs and images
	o.Progress = func(harness.Snapshot) { loadBegan = cmp.Or(loadBegan, time.Now()) }
	defer func() {
		if !loadBegan.IsZero() {
			k.deadline.observe(campaign.NominalTime(&s), time.Since(loadBegan))
			k.allowance.Observe(loadBegan, time.Since(began))
		}
	}()
	if !k.flags.twice || !experiment.Simulated(s.World) {
		err = removingOnSignal(ctx, s.World, func(ctx context.Context) error {
			out, err = experiment.Execute(ctx, s, k.with(o))
			return err
		})
		return out, err
	}

	out, different, err := experiment.Twice(ctx, s, k.with(o))
	if err == nil && different != "" {
		err = fmt.Errorf("two runs with seed %d differ, first in %s", s.Seed, different)
	}
	return out, err
}
