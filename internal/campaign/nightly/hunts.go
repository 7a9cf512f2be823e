package nightly

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/coverage"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// hunt gives each setting an equal share of the time for a guided search.
func (n *night) hunt(ctx context.Context, until time.Time) error {
	return n.huntIn(ctx, huntStage, n.simulated(), n.neglectedFirst(huntStage, n.cfg.Settings), until)
}

func (n *night) huntIn(ctx context.Context, name, world string, settings []string, until time.Time) error {
	stage, end := n.begin(name)
	defer end()
	for i, setting := range settings {
		began := n.cfg.now()
		share := n.within(until).Sub(began) / time.Duration(len(settings)-i)
		if share <= 0 || ctx.Err() != nil {
			break
		}
		report, failed, err := n.huntSetting(ctx, world, setting, began.Add(share))
		switch {
		case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		case err != nil:
			n.ledger.Gap("the hunt of %s could not start: %v", label.Setting(n.cfg.Subject.Name, setting), err)
		case !tooShort(report.Ledger(), report.Total().Runs):
			n.ledger.Plan(part(world, huntPart, setting), ledger.Plan{Delegated: true})
			sum := report.Ledger().AllCells()
			sum.Elapsed = n.cfg.now().Sub(began)
			stage.project(stage.cell(Scope{Setting: setting, Faults: randomFaults}), sum)
			if err := n.mergeHunt(ctx, stage, report, failed...); err != nil {
				return err
			}
		}
	}
	return nil
}

// tooShort reports whether a hunt found nothing, and has no runs or so few that chance explains its undecided ones.
func tooShort(l *ledger.Ledger, runs int) bool {
	if len(l.Failures) > 0 || len(l.Gaps) > 0 {
		return false
	}

	// The verdict depends on the ordinary runs, which may be a small part of a short hunt.
	tallies := []tally.Tally{{Runs: runs, Undecided: l.Total().Undecided}}
	for series, count := range l.Counts {
		if count.FirstUnexplained.Reason != "" {
			return false
		}
		if !series.Extra && count.Runs > 0 {
			tallies = append(tallies, count.Tally)
		}
	}

	unknown := xslices.Filter(tallies, func(t tally.Tally) bool { return t.Status() == tally.Unknown })
	return len(unknown) > 0 && !slices.ContainsFunc(unknown, undecidedBeyondChance)
}

func undecidedBeyondChance(t tally.Tally) bool {
	least, _ := checkers.Wilson(t.Undecided, t.Runs)
	return t.Runs >= planner.EnoughRuns && !tally.Tolerated(int(least*float64(t.Runs)), t.Runs)
}

// mergeHunt adds the ledger of a hunt, and its failing runs.
func (n *night) mergeHunt(ctx context.Context, stage *Stage, report *hunt.Report, failed ...hunt.Failure) error {
	n.ledger.Merge(report.Ledger().WithoutNeeds()) // A short hunt would list most of its faults as skipped.
	n.summary.Notes = xslices.AppendNew(n.summary.Notes, report.Notes...)
	for _, hunted := range failed {
		s, err := hunted.Spec(n.cfg.Subject)
		if err != nil {
			return fmt.Errorf("repeating the failure of a hunt (%s): %w", &hunted, err)
		}
		r := n.classify(ctx, planner.Run{Spec: s}, hunted.Outcome(), nil)
		r.Findings, r.Cell.Group, r.Logged = hunted.Findings, stage.Name, hunted.Logged()
		if hunted.Path != "" {
			r.Dir, err = results.Open(hunted.Path)
			n.saveErr = cmp.Or(n.saveErr, err)
		}
		n.see(&r, nil)
	}
	n.publish(ctx)
	return nil
}

// huntSetting hunts until the time is up, and also returns the failing runs. The first of them ends the hunt, unless it
// may be an accepted failure.
func (n *night) huntSetting(
	ctx context.Context, world, setting string, until time.Time,
) (_ *hunt.Report, failed []hunt.Failure, _ error) {
	ctx, stop := n.withDeadline(ctx, n.searchEnd())
	defer stop()
	cfg := hunt.Usual(n.cfg.Subject, world)
	cfg.Base = n.cfg.withWaits(cfg.Base)
	n.cfg.choose(&cfg.Base, setting)
	cfg.Base.Seed, cfg.Base.Promised = n.seed(huntSeeds), true
	cfg.KeepGoing = len(n.accepted) > 0
	cfg.Failed = func(f hunt.Failure) { failed = append(failed, f) }
	cfg.Pinned = n.cfg.override(&cfg.Base)
	cfg.Partial, cfg.Seeds, cfg.For, cfg.Jobs = true, 0, n.cfg.Budget, min(n.cfg.Workers, hunt.MostJobs)
	if !experiment.Simulated(world) {
		cfg.For, cfg.Jobs, cfg.Out = max(1, n.left(until)), 1, n.runsDir()
		cfg.Run = n.cfg.withSelf(cfg.Run)
	}
	runs := 0
	cfg.Progress = func(*hunt.Report) {
		runs++
		n.progress("hunt: %s, %s", setting, textfmt.Plural(runs, "run"))
		if !n.cfg.now().Before(until) {
			stop()
		}
	}
	report, err := hunt.Run(ctx, cfg)
	if err != nil {
		return nil, nil, cmp.Or(ctx.Err(), err)
	}

	// These count even if the hunt was too short for a verdict.
	n.code.Merge(hunt.CodeOf(report))
	coverage.ExpectLogs(&n.ledger, report.Total().Expected)

	report.Interrupted = false        // Its share of the time has ended. Run records an interruption by the user.
	if !experiment.Simulated(world) { // Only these have kept their directories.
		failed = report.Total().Failures
	}
	return report, failed, nil
}
