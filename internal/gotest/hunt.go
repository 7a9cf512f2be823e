package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// Hunt is assay.Hunt.
func Hunt(t *testing.T, s *subject.Subject, workload string, opts ...Option) {
	t.Helper()
	k, worlds := begin(t, s, workload, opts)
	defer k.progress.stop()
	if k.explains(workload) || k.inspects(workload) || k.reruns(workload) {
		return
	}
	if len(worlds) == 0 {
		t.Skipf("this hunt of %s needs containers: go test -tags chaos, or -assay.world=local", s.Name)
	}
	k.hunts = true
	if k.opts.breaks == "" {
		k.readAcceptances()
	}
	cfg, err := k.prepareHunt(worlds[0], workload)
	k.require(err)
	var all series
	if k.opts.breaks == "" {
		k.knownCases(&all.accepted)
	}
	if !k.deadline.admits(campaign.NominalTime(&k.base)) {
		k.failIfLate()
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	k.progress.set("hunting in %s", label.World(worlds[0]))
	runs := 0
	cfg.Progress = func(*hunt.Report) {
		runs++
		k.progress.set("hunting in %s, %s done", label.World(worlds[0]), textfmt.Plural(runs, "run"))
		if runs < cfg.Seeds && !k.deadline.admits(campaign.NominalTime(&k.base)) {
			stop()
		}
	}

	// The hunt goes past accepted failures, and still ends at the first other one.
	var open *hunt.Failure
	if k.acceptances.entries != nil {
		cfg.KeepGoing = true
		cfg.Failed = func(f hunt.Failure) {
			if open == nil && !k.acceptsHunted(&all.accepted, &f) {
				open = &f
				stop()
			}
		}
	}

	var r *hunt.Report
	k.require(removingOnSignal(ctx, worlds[0], func(ctx context.Context) error {
		r, err = hunt.Run(ctx, cfg)
		return err
	}))
	if open != nil {
		k.logAccepted(&all.accepted)
		k.hunted(r, xslices.Filter([]hunt.Failure{*open}, func(f hunt.Failure) bool { return f.Claim != "" }))
	} else if all.accepted.all != nil {
		k.huntedOnlyAccepted(r, &all)
	} else {
		if r.Interrupted && len(r.Total().Failures) == 0 {
			k.failIfLate()
		}
		k.hunted(r, r.Violations())
	}
}

// judgeHunted returns the run of a hunt's violation. It repeats a simulated run, because the hunt has kept no history.
func (k *test) judgeHunted(f *hunt.Failure) (failedRun, error) {
	s, err := f.Spec(k.subject)
	if err != nil {
		return failedRun{}, err
	}

	r := planner.Result{Spec: s, Outcome: f.Outcome(), Logged: f.Logged()}
	r.Series.Scope = campaign.ScopeOf(&s)
	r.Findings = f.Findings
	if r.Outcome == nil {
		for _, found := range f.Findings {
			s.Claims = xslices.AppendNew(s.Claims, found.Claim)
		}
		replay := k.commandWith(k.base.Seed, strconv.Itoa(f.Number+1))
		r.Outcome, r.Err = experiment.Execute(k.Context(), s, k.with(experiment.Options{Replay: replay}))
	}
	if r.Outcome == nil {
		return failedRun{}, r.Err
	}
	return k.judge(r), nil
}

// acceptsHunted records a failing run of a hunt if all of its failures are accepted, and reports whether they are.
func (k *test) acceptsHunted(excused *acceptedFailures, f *hunt.Failure) bool {
	if f.Claim == "" {
		return false
	}
	r, err := k.judgeHunted(f) // An error recurs when the failure is reported.
	if err != nil || r.Open != nil {
		return false
	}
	excused.add(&r)
	return true
}

// huntedOnlyAccepted passes or fails a hunt whose failures were all accepted.
func (k *test) huntedOnlyAccepted(r *hunt.Report, all *series) {
	k.Helper()
	k.failIfLate()
	k.runControls(all)
	if all.failing != nil {
		k.reportFailures(all)
	}

	l := k.excuse(r.Ledger(), &all.accepted)
	evidence := strings.TrimSpace(l.GridText(lineWidth) + wrapEach(xslices.Map(l.Remarks(), withTestFlags)))
	if l.Status() != results.ExitHeld {
		k.Fatalf("the hunt could not be decided\n%s\n%s", evidence, r.Text(textfmt.Width))
	}
	k.Logf("%s: %s in %s\n%s",
		all.accepted.verdict(), textfmt.Plural(r.Total().Runs, "run"), label.World(k.base.World), evidence)
}

// huntRuns bounds the default number of runs in a hunt under go test.
// In real time, realHuntRuns fit into the default timeout of go test.
const huntRuns, realHuntRuns = 300, 5

func (k *test) prepareHunt(world, workload string) (cfg hunt.Config, err error) {
	if k.flags.twice {
		return cfg, errors.New("-assay.twice applies to assay.Test, not to assay.Hunt: select other tests with -run or -skip")
	}
	cfg = hunt.Usual(k.subject, world)
	if k.flags.jobs > 0 && experiment.Simulated(world) {
		cfg.Jobs = k.flags.jobs
	}
	cfg.Seeds, cfg.Run = cmp.Or(k.flags.runs, min(cfg.Seeds, huntRuns)), k.with(experiment.Options{})
	if !experiment.Simulated(world) {
		cfg.Seeds, cfg.Out = cmp.Or(k.flags.runs, realHuntRuns), k.usableRoot()
	}
	cfg.ScenarioFile = k.opts.scenarioFile
	if k.flags.during > 0 {
		cfg.Seeds, cfg.For = 0, k.flags.during
	}
	if k.opts.nodes != 0 {
		cfg.Pinned = append(cfg.Pinned, "nodes")
	}
	cfg.Pinned = k.overrides().Apply(&cfg.Base, cfg.Pinned...)
	err = k.choose(&cfg.Base, workload)
	k.base, k.shrink = cfg.Base, hunt.ShrinkTime
	k.planned = cfg.Seeds
	return cfg, err
}

// hunted passes or fails the test. found are the violations that are not accepted.
func (k *test) hunted(r *hunt.Report, found []hunt.Failure) {
	k.Helper()
	text := r.Text(textfmt.Width)
	for _, f := range r.Total().Failures {
		if path := k.saveFailedStart(f.Err()); path != "" {
			text += "The full logs of all nodes are in the run directory " + path + "\n"
		}
	}
	broken := len(found) > 0
	found = slices.DeleteFunc(found, func(f hunt.Failure) bool { return k.decisive(f.Findings).Claim == k.opts.breaks })
	switch {
	case broken && len(found) == 0:
		k.Logf("as expected:\n%s", text)
	case len(found) > 0:
		k.reportHunted(&found[0], text)
	case k.opts.breaks != "":
		k.Fatalf("no run broke %s, which was expected\n%s", k.opts.breaks, text)
	case r.ExitStatus() != results.ExitHeld:
		k.Fatalf("\n%s", text)
	default:
		k.Logf("\n%s", text)
	}
}

// reportHunted fails the test for a violation, after the text of the hunt's report.
func (k *test) reportHunted(f *hunt.Failure, text string) {
	k.Helper()
	k.runs = f.Number + 1
	r, err := k.judgeHunted(f)
	k.require(err)
	if r.Open == nil { // The hunt has stopped here because the run could not be repeated.
		r.Open = r.Findings
	}

	if f.Outcome() != nil { // it cannot be repeated
		f.Claim = k.decisive(r.Open).Claim
		k.explainObstacles(&r)
		k.suggest(k.suggestions(&r), nil)
		k.Fatalf("\n%s%s\n%s", text, k.saveRecipe(f), f.Outcome().Story())
	}

	k.Logf("\n%s", text)
	var all series
	r.Accepted = nil // They were reported with those of the other runs.
	k.noteFailure(&all, &r)
	k.reportFailures(&all)
}

// saveRecipe saves a broken promise in real time as a regression case, and returns a line that says so.
func (k *test) saveRecipe(f *hunt.Failure) string {
	if s, err := f.Spec(k.subject); err != nil || k.flags.otherTest() || !campaign.Promised(&s) {
		return ""
	}
	file, err := hunt.WriteCase(k.caseDir(), f.AsCase())
	if err != nil {
		return fmt.Sprintf("The run cannot be saved as a regression case: %v\n", ofFile(err))
	}
	return "Its faults and load are saved in " + file + ", which the hunt runs first from now on.\n"
}
