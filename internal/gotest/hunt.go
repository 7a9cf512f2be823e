package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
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
	cfg, err := k.prepareHunt(worlds[0], workload)
	k.require(err)
	if k.opts.breaks == "" {
		k.knownCases()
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
	r, err := hunt.Run(ctx, cfg)
	k.require(err)
	if r.Interrupted && len(r.Total().Failures) == 0 {
		k.failIfLate()
	}
	k.hunted(r)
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

// hunted passes or fails the test.
func (k *test) hunted(r *hunt.Report) {
	k.Helper()
	text, found := r.Text(textfmt.Width), r.Violations()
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
	case len(found) > 0 && found[0].Outcome() != nil: // it cannot be repeated
		k.Fatalf("\n%s%s\n%s", text, k.saveRecipe(&found[0]), found[0].Outcome().Story())
	case len(found) > 0:
		k.Logf("\n%s", text)
		s, err := found[0].Spec(k.subject)
		if err != nil {
			k.Fatalf("assay: %v", err)
		}
		k.runs = found[0].Number + 1

		// The hunt has kept no history, from which the steps are taken.
		out, err := experiment.Execute(k.Context(), s, k.with(experiment.Options{Replay: k.command(&s)}))
		k.require(err)
		k.announce(s, out, found[0].Claim)
		k.broke(s, out, found[0].Claim)
	case k.opts.breaks != "":
		k.Fatalf("no run broke %s, which was expected\n%s", k.opts.breaks, text)
	case r.ExitStatus() != results.ExitHeld:
		k.Fatalf("\n%s", text)
	default:
		k.Logf("\n%s", text)
	}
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
