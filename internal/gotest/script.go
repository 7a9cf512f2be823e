package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/gotest/script"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// Workload is documented in the module's root package.
func Workload(name string) Option { return func(o *options) { o.workload = name } }

// scriptTest is one call of Script.
type scriptTest struct {
	test
	script  func(*script.Session)
	notices *sync.Map // that were printed
}

// notice prints a remark once.
func (k *scriptTest) notice(text string) {
	if _, printed := k.notices.LoadOrStore(text, true); !printed {
		k.print(text)
	}
}

// scriptRun is one seed of a script. Its Spec replays the steps.
type scriptRun struct {
	planner.Result
	calls   string
	failure error // of the script itself
	// records is the verdict on the calls of Cluster.Record, or nil if there were none.
	records *checkedRecords
}

// Script is assay.Script.
func Script(t *testing.T, s *subject.Subject, body func(*script.Session), opts ...Option) {
	t.Helper()
	o := collect(opts)
	if o.nemesis != "" || o.scenarioFile != "" {
		t.Fatal("assay: a script chooses its own faults: replace Nemesis and ScenarioFile with Cluster.Inject")
	}
	workload := o.workload
	base, worlds := begin(t, s, workload, opts)
	defer base.progress.stop()
	k := scriptTest{base, body, new(sync.Map)}
	if k.explains(workload) || k.inspects(workload) || k.reruns(workload) {
		return
	}
	if len(worlds) == 0 {
		t.Skipf("this script of %s needs containers: go test -tags chaos, or -assay.world=local", s.Name)
	}
	for _, world := range worlds {
		k.require(k.prepareScript(world, workload))
		k.runSeeds()
	}
}

func (k *scriptTest) prepareScript(world, workload string) error {
	k.began, k.opts.nemesis = budgetclock.Now(), "none"
	err := k.prepare(world, cmp.Or(workload, "register"))
	if err != nil && workload == "" { // the setting may have no registers
		err = k.prepare(world, "")
	}
	if err != nil {
		return err
	}
	k.base = experiment.Scripted(k.base)
	// The load of the recovery phase must not supply the violation that the script is meant to show.
	if k.opts.breaks != "" && k.opts.breaks != checkers.Recovers {
		k.base.Recovery = 0
	}
	return k.base.Validate()
}

// runSeeds runs the script with one seed at a time, and passes or fails the test.
func (k *scriptTest) runSeeds() {
	k.Helper()
	var all series
	l := ledger.Ledger{Subject: k.base.Subject.Name}
	var last scriptRun
	for i := 0; i < k.runs || k.searchesOn(0); i++ {
		if !k.deadline.admits(0) { // only its steps know how long a script takes
			k.failIfLate()
		}
		s := k.base
		s.Seed += uint64(i)
		k.progress.set("running the script with seed %d in %s", s.Seed, label.World(s.World))
		began := time.Now()
		last = k.runScript(s)
		if i > 0 { // The first run includes the builds.
			k.deadline.observe(0, time.Since(began))
		}
		last.Run = campaign.Classify(k.Context(), &last.Spec, last.Outcome, last.Err, nil)
		last.Number = i
		if k.Skipped() {
			last.failure = nil
			if len(last.Findings) == 0 {
				k.SkipNow()
			}
		}
		if last.records != nil && last.records.Verdict == checkers.Broken && len(last.Findings) == 0 {
			k.reportRecords(&last)
			return
		}
		if last.failure != nil || len(last.Findings) > 0 {
			k.reportScript(&last)
			return
		}
		k.checkDeterminism(s, &last)
		// A fault that the system did not observe is named. The claim tested requires that another one was observed.
		planner.Require(&l, campaign.ScopeOf(&s), last.Spec, ledger.Incidental)
		l.Add(last.Run)
		all.add(last.Result)
	}
	if !last.Spec.UsesOwnClients() {
		planner.ExpectPromises(&l, k.base)
	} else if last.records == nil {
		l.Plan(ledger.Part(ledger.Scope{}, ledger.Feature, "the claims about data"),
			ledger.Plan{Obstacle: "only the test's own clients were used"})
	}
	if l.Status() != tally.Held && all.undecided != nil && all.undecided.Untested != "" && !k.flags.details {
		k.undecidedReport(all.undecided) // It saves the run.
		k.Fatalf("the test could not be decided (for the whole report, add -assay.details)\n%s\nScript\n%s",
			withTestFlags(wrapEach(append([]string{all.undecided.Untested}, l.Remedies()...))), last.calls)
	}
	k.requireHeld(&l, &all)
	k.reportCut()
	if k.flags.details {
		k.summarize(&l, &all)
		return
	}
	runs := fmt.Sprintf("%s in %s", textfmt.Plural(l.Total().Runs, "run"), label.World(k.base.World))
	line := fmt.Sprintf("held: %s, %s (%s)", runs, textfmt.Plural(all.faults, "fault"),
		textfmt.Clip(cmp.Or(last.Spec.Nemesis, "none"), 24))
	if last.records != nil {
		line = "held: " + runs + "; the recorded calls are linearizable"
	}
	if names := l.Untested(); names != nil {
		line += "; not tested: " + ledger.Largest(names, 30)
		if !testing.Verbose() {
			k.print(line)
		}
	}
	k.Log(line)
}

// logExpected reports the violation that a script is meant to show.
func (k *scriptTest) logExpected(kind checkers.Code, details string) {
	k.Helper()
	k.Logf("as expected, %s is broken in %s: %s", k.opts.breaks, label.World(k.base.World), kind.Name())
	if k.flags.details {
		k.Log("\n" + details)
	}
}

// mostStarts bounds the clusters that one seed starts, in case its script requests other faults each time.
const mostStarts = 10

// runScript runs one seed. It starts again whenever the script requests a fault that needs a different cluster.
func (k *scriptTest) runScript(s experiment.Spec) (r scriptRun) {
	k.Helper()
	simulated := experiment.Simulated(s.World)
	r.Spec = s
	for range mostStarts {
		if !simulated { // it cannot be saved afterwards
			r.Dir = k.directory(&s)
		}
		session := script.New(k.T, s.Nodes, simulated, k.notice, k.script)
		o := k.with(experiment.Options{Dir: r.Dir, Replay: k.command(&s), Notice: k.notice})
		stop := k.reportBeforeTimeout(session)
		r.Err = removingOnSignal(k.Context(), s.World, func(ctx context.Context) (err error) {
			r.Spec, r.Outcome, err = experiment.ExecuteScript(ctx, r.Spec, session, o)
			return err
		})
		stop()
		if errors.Is(r.Err, harness.ErrStandstill) { // the script may never end
			return r
		}
		r.calls, r.failure = session.Close()
		if r.failure == nil && r.Err == nil {
			r.records, r.failure = checkRecords(session, r.Dir)
		}
		violated := r.Outcome != nil && r.Outcome.Verdict == checkers.Broken && k.opts.breaks == ""
		if !errors.Is(r.Err, experiment.ErrUnprepared) || r.failure != nil || violated {
			return r
		}
		r.Discard()
	}
	return r
}

// reportBeforeTimeout prints the script's calls just before go test ends the process, as it does if a client of the
// test waits forever under a fault.
func (k *scriptTest) reportBeforeTimeout(session *script.Session) (stop func() bool) {
	deadline, ok := k.Deadline()
	if !ok {
		return func() bool { return false }
	}
	return time.AfterFunc(time.Until(deadline)-time.Second, func() {
		k.notice("the test is about to time out; the script's calls so far:\n" + session.Calls())
	}).Stop
}

// checkDeterminism implements -assay.twice.
func (k *scriptTest) checkDeterminism(s experiment.Spec, first *scriptRun) {
	k.Helper()
	if !k.flags.twice || !experiment.Simulated(s.World) {
		return
	}
	second := k.runScript(s)
	if second.Outcome == nil || second.Outcome.Hash != first.Outcome.Hash {
		k.Fatalf("assay: two runs with seed %d differ\nFirst script\n%sSecond script\n%s",
			s.Seed, first.calls, second.calls)
	}
}

// reportScript fails the test, unless the run's only failure is the violation that it expects.
func (k *scriptTest) reportScript(r *scriptRun) {
	k.Helper()
	where := fmt.Sprintf("with seed %d in %s", r.Spec.Seed, label.World(r.Spec.World))
	var headline string
	switch {
	case r.failure != nil:
		headline = fmt.Sprintf("assay: %s: %s", where, advice(r.failure))
	case k.decisive(r.Findings).Claim == "":
		k.saveFailedStart(r.Err) // the error names the directory from now on
		headline = "assay: the run failed " + where
	case r.Err == nil && k.decisive(r.Findings).Claim == k.opts.breaks:
		k.logExpected(k.decisive(r.Findings).Code, wrapEach([]string{k.decisive(r.Findings).Sentence})+r.calls)
		return
	default:
		headline = fmt.Sprintf("%s is broken %s", k.decisive(r.Findings).Claim, where)
	}
	if r.Err != nil && !errors.Is(r.Err, experiment.ErrUnprepared) {
		headline += "\n" + advice(r.Err)
	}
	if r.calls != "" {
		headline += "\n\nScript\n" + r.calls
	}
	var report string
	switch {
	case r.Outcome != nil && r.Outcome.Verdict == checkers.Held: // Only the recorded calls have failed.
	case r.Err == nil && experiment.Simulated(r.Spec.World):
		report = k.report(r.Spec, k.saveOptions(k.command(&r.Spec)))
	case r.Outcome != nil:
		report = r.Outcome.Story()
	}
	k.Fatalf("%s\n%s", headline, report)
}
