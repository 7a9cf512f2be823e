package nightly

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// left returns the time until a deadline, or 0 if it has passed.
func (n *night) left(until time.Time) time.Duration { return max(0, until.Sub(n.cfg.now())) }

// share returns the end of the first of several equal parts of the time until a deadline.
func (n *night) share(until time.Time, parts int) time.Time {
	now := n.cfg.now()
	return now.Add(until.Sub(now) / time.Duration(parts))
}

// deadline is when all runs must have ended. The rest of the budget is for the reports.
func (n *night) deadline() time.Time {
	margin := n.cfg.Budget / 50
	if n.simulated() == "" { // The last run has containers to remove.
		margin = n.cfg.Budget / 12
	}
	return n.start.Add(n.cfg.Budget - min(margin, 10*time.Second))
}

// searchEnd is when the search must stop to leave time for the triage. The reserve has time for each failure that
// waits for shrinking, for each doubt about a failure, and for a failure that the last run may find. It is at most 60 %
// of the budget, plus the time to save the failures.
func (n *night) searchEnd() time.Time {
	_, world := campaign.Defaults(n.cfg.Subject, cmp.Or(n.simulated(), n.realTime(), experiment.Sim))
	share := min(world.Shrink, n.cfg.Budget/12)
	reserve := share + 3*share*time.Duration(len(n.toShrink())) + n.controlTime()
	for _, g := range n.current {
		for _, s := range g.doubtful() {
			reserve += min(share, s.examinationTime())
		}
	}
	return n.deadline().Add(-min(reserve, n.cfg.Budget/100*60) - n.savingTime())
}

// savingTime estimates how long the waiting failures take to save. Each run is repeated, traced and drawn.
func (n *night) savingTime() time.Duration {
	return xslices.Sum(n.toShrink(), func(f *sighting) time.Duration { return 4 * f.took })
}

// within limits the end of a stage to the end of the search, which moves as failures are found.
func (n *night) within(until time.Time) time.Time {
	return slices.MinFunc([]time.Time{until, n.searchEnd()}, time.Time.Compare)
}

// pace returns the time by which a simulated run lengthens a stage.
func (n *night) pace() time.Duration { return cmp.Or(n.paceIn(n.simulated()), 50*time.Millisecond) }

// paceIn returns the time by which a run has lengthened the stage of a world, or 0.
func (n *night) paceIn(world string) time.Duration {
	for _, st := range n.summary.Stages {
		if runs := n.summary.runs(st.Name); st.Name == world && runs > 0 {
			return max(1, st.Took/time.Duration(runs))
		}
	}
	return 0
}

// estimate returns how long a run will take, from the latest run in its world.
func (n *night) estimate(s *experiment.Spec) time.Duration {
	nominal := campaign.NominalTime(s)
	return nominal + cmp.Or(n.overhead[s.World], nominal/2)
}

// fits reports whether a run should end by a time, and even a slow one before the end of the search.
func (n *night) fits(s *experiment.Spec, until time.Time) bool {
	now, expected := n.cfg.now(), n.estimate(s)
	return now.Add(expected).Before(until) && now.Add(expected*3/2).Before(n.searchEnd())
}

// fitsAtAll is for a run that the verdict needs. It may use the reserve for the triage, if nothing has failed.
func (n *night) fitsAtAll(s *experiment.Spec) bool {
	end := n.deadline()
	if len(n.summary.Failures) > 0 {
		end = n.searchEnd()
	}
	return n.left(end) > campaign.NominalTime(s)+n.overhead[s.World]
}

// withDeadline returns a context that ends at a time of the budget's clock. The clock of a test has no timers.
func (n *night) withDeadline(ctx context.Context, at time.Time) (context.Context, context.CancelFunc) {
	if n.cfg.clock != nil {
		return context.WithCancel(ctx)
	}
	return budgetclock.WithDeadline(ctx, at)
}
