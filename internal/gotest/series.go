package gotest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// series accumulates what a test reports beside its ledger.
type series struct {
	ops, faults int
	aimed       int // runs
	crossCheck  checkers.CrossCheck
	leader      *harness.Leadership
	failing     []planner.Result // the run that ended the series, and any that failed beside it
	undecided   *planner.Result  // the first such ordinary run
}

func (all *series) add(r planner.Result) (proceed bool) {
	if out := r.Outcome; out != nil {
		all.crossCheck.Add(checkers.CrossCheckOf(out.Results))
		all.leader = leadership.Sum(all.leader, leadership.Of(out.Run.Account))
		all.ops += len(out.Run.History.Ops)
		all.faults += len(out.Run.History.Faults)
	}
	if len(r.Findings) > 0 {
		all.failing = append(all.failing, r)
	}
	if r.Entry != nil {
		all.aimed++
	} else if r.Status() == tally.Unknown && all.undecided == nil {
		all.undecided = &r
	}
	return all.failing == nil
}

// runAll runs the regression cases and then the seeds, and passes or fails the test.
func (k *test) runAll() {
	k.Helper()
	k.planned += k.request().Rounds * len(catalogue.Aimed(k.base.World))
	if k.opts.breaks == "" && experiment.Simulated(k.base.World) && !k.flags.replays() {
		k.knownCases()
	}
	var all series
	request, l := k.request(), new(ledger.Ledger)
	request.Each = all.add
	planner.ExpectDefaults(l, k.base, k.defaultFaults)
	runs := planner.Series{Ledger: l, Pool: k.pool(), Admits: k.budget()}
	plan := runs.Add(request)
	k.progress.set("building the store for the %s world, and checking its client", k.base.World)
	runs.Run(k.Context())
	runs.Conclude(k.Context())
	if all.crossCheck.Keys > 0 {
		k.Log(all.crossCheck)
	}
	if all.leader != nil {
		k.Log(leadership.Describe(all.leader))
	}
	if all.failing != nil {
		k.reportFailures(all.failing)
		return
	}
	if tally.Tolerated(plan.OrdinaryRuns().Undecided, plan.Runs) { // Otherwise the whole plan would fail too.
		k.skipIfCut(l.Total().Runs)
	}
	k.conclude(l, &all)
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
func (k *test) reportFailures(runs []planner.Result) {
	k.Helper()
	var unexpected *planner.Result
	for _, r := range runs {
		if r.Err != nil && !r.Stopped {
			k.saveFailedStart(r.Err) // the error names the directory from now on
			k.Errorf("assay: the run with seed %d failed: %v", r.Spec.Seed, r.Err)
		}
		switch f := k.decisive(r.Findings); {
		case f.Claim == "":
		case f.Claim == k.opts.breaks:
			k.Logf("as expected, %s is broken with seed %d: %s", f.Claim, r.Spec.Seed, f.Reason)
		case unexpected == nil:
			unexpected = &r
		default:
			k.Errorf("%s is also broken, with seed %d: %s", f.Claim, r.Spec.Seed, f.Reason)
		}
	}
	if unexpected != nil && unexpected.Entry != nil {
		k.Logf("the aimed run %s failed; its seed derives from -assay.seed. %s", unexpected.Entry.Name, unexpected.Entry.Doc)
	}
	switch {
	case unexpected != nil && experiment.Simulated(k.base.World):
		unexpected.Spec.UntilExcepted = unexpected.Outcome.Record().UntilExcepted
		k.broke(unexpected.Spec, k.decisive(unexpected.Findings).Claim)
	case unexpected != nil:
		k.Fatalf("\n%s", unexpected.Outcome.Story()) // it cannot be repeated
	case runs[0].Err != nil:
		k.FailNow()
	}
}

// conclude passes or fails a test in which no run failed.
func (k *test) conclude(l *ledger.Ledger, all *series) {
	k.Helper()
	total := l.Counts[ledger.Series{Scope: campaign.ScopeOf(&k.base)}] // the ordinary runs
	runs := textfmt.Plural(total.Runs, "run")
	load := textfmt.Plural(all.ops, "operation") + " under " + textfmt.Plural(all.faults, "fault")
	if all.aimed > 0 {
		load = "and " + textfmt.Plural(all.aimed, "aimed run") + ", with " + load
	}
	first, last := k.base.Seed, k.base.Seed+uint64(total.Runs)-1
	remarks := append(l.Remarks(), suspendedPromises(l)...)
	evidence := strings.TrimSpace(l.GridText(textfmt.Width) + strings.Join(remarks, "\n"))
	if k.opts.breaks != "" {
		k.Fatalf("none of %s broke %s, which was expected: seeds %d to %d in the %s world, %s; %d undecided\n%s",
			runs, k.opts.breaks, first, last, k.base.World, load, total.Undecided, evidence)
	}
	if l.Status() != tally.Held {
		k.Fatalf("the test could not be decided, and none of %s broke a promise\n%s%s",
			runs, evidence, k.undecidedReport(all.undecided))
	}
	faults := cmp.Or(k.base.Nemesis, "none")
	if all.aimed > 0 && k.request().AnyFault {
		faults += " in ordinary runs"
	}
	k.Logf("%s in the %s world, seeds %d to %d, %s (%s): held %s\n%s",
		runs, k.base.World, first, last, load, faults,
		checkers.ListClaims(heldClaims(l)), evidence)
	if note := k.base.EmulationNote(); note != "" {
		k.Log(note)
	}
	if all.undecided != nil {
		k.Logf("%s (%s); the first has seed %d", total.Tally, tally.Policy, all.undecided.Spec.Seed)
	}
	if !testing.Verbose() { // The log of a passing test is not shown.
		for _, remark := range l.Remarks() {
			k.print(remark)
		}
	}
}

// print writes a line that, unlike a log, is shown without -v when go test runs in the package's directory.
func (k *test) print(text string) {
	fmt.Printf("assay: %s: %s\n", k.Name(), textfmt.Terminal(text))
}

// suspendedPromises returns a line for each fault that suspends claims which were checked under other faults.
func suspendedPromises(l *ledger.Ledger) (lines []string) {
	var all []checkers.Claim
	promised := map[string][]checkers.Claim{} // by fault
	for o, e := range l.Evidence {
		if claim, _ := checkers.Define(o.Claim); e.Need > 0 && !claim.Incidental {
			all = append(all, o.Claim)
			promised[o.Fault] = append(promised[o.Fault], o.Claim)
		}
	}
	all = checkers.SortClaims(all)
	for _, fault := range slices.Sorted(maps.Keys(promised)) {
		isPromised := func(c checkers.Claim) bool { return slices.Contains(promised[fault], c) }
		suspended := slices.DeleteFunc(slices.Clone(all), isPromised)
		if len(suspended) > 0 {
			lines = append(lines, fmt.Sprintf("Not tested under %s: %s, which the setting does not promise under that fault.",
				fault, checkers.ListClaims(suspended)))
		}
	}
	return lines
}

// undecidedReport returns a paragraph with the report of a run, or "" for nil.
func (k *test) undecidedReport(r *planner.Result) string {
	k.Helper()
	switch {
	case r == nil:
		return ""
	case experiment.Simulated(r.Spec.World):
		return "\n\n" + k.report(r.Spec, k.command(&r.Spec))
	}
	return "\n\n" + r.Outcome.Story()
}

func heldClaims(l *ledger.Ledger) (held []checkers.Claim) {
	for o, e := range l.Evidence {
		if e.Held > 0 {
			held = append(held, o.Claim)
		}
	}
	return checkers.SortClaims(held)
}

// runPlanned does one run of the series, on a worker.
func (k *test) runPlanned(ctx context.Context, run planner.Run) planner.Result {
	s := run.Spec
	o := experiment.Options{Replay: k.command(&s), FailFast: k.opts.breaks == ""}
	if !experiment.Simulated(s.World) { // it cannot be saved afterwards
		o.Dir = k.directory(&s)
	}
	o.Built = sync.OnceFunc(func() { k.progress.startRun(&run) })
	out, err := k.execute(ctx, s, o)
	r := run.Classify(ctx, out, err)
	r.Dir = o.Dir
	return r
}

// execute does one run, on any goroutine, unless the deadline refuses it.
func (k *test) execute(ctx context.Context, s experiment.Spec, o experiment.Options) (*trial.Outcome, error) {
	if !k.deadline.admits(campaign.NominalTime(&s)) {
		return nil, errNoTime
	}
	var loadBegan time.Time // which is after the builds of programs and images
	o.Progress = func(harness.Snapshot) { loadBegan = cmp.Or(loadBegan, time.Now()) }
	defer func() {
		if !loadBegan.IsZero() {
			k.deadline.observe(campaign.NominalTime(&s), time.Since(loadBegan))
		}
	}()
	if !k.flags.twice || !experiment.Simulated(s.World) {
		return experiment.Execute(ctx, s, k.with(o))
	}
	out, different, err := experiment.Twice(ctx, s, k.with(o))
	if err == nil && different != "" {
		err = fmt.Errorf("two runs with seed %d differ, first in %s", s.Seed, different)
	}
	return out, err
}
