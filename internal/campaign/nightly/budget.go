package nightly

import (
	"cmp"
	"context"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// until returns the time at which a percentage of the budget is used.
func (n *night) until(percent int) time.Time {
	return n.start.Add(n.cfg.Budget / 100 * time.Duration(percent))
}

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
	return n.until(100).Add(-min(margin, 10*time.Second))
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
			reserve += min(share, s.took*time.Duration(mostVariations(s.spec.World)))
		}
	}
	return n.deadline().Add(-min(reserve, n.cfg.Budget/100*60) - n.savingTime())
}

// savingTime estimates how long the waiting failures take to save. Each run is repeated, traced and drawn.
func (n *night) savingTime() (sum time.Duration) {
	for _, f := range n.toShrink() {
		sum += 4 * f.took
	}
	return sum
}

// within limits the end of a stage to the end of the search, which moves as failures are found.
func (n *night) within(until time.Time) time.Time {
	if end := n.searchEnd(); end.Before(until) {
		return end
	}
	return until
}

// withDeadline returns a context that ends at a time of the system's clock. The clock of a test has no timers.
func (n *night) withDeadline(ctx context.Context, at time.Time) (context.Context, context.CancelFunc) {
	if n.cfg.clock != nil {
		return context.WithCancel(ctx)
	}
	return context.WithDeadline(ctx, at)
}
