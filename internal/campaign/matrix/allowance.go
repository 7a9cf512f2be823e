package matrix

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// brief reports whether each row gets only as much time for optional runs as a default Go test.
func (c *Config) brief() bool {
	return !experiment.Simulated(c.Base.World) && c.Runs == 1 && !slices.Contains(c.Pinned, "runs")
}

// limit subjects a request to the allowance.
func (w *sweep) limit(request *planner.Request) {
	request.Limit = "they need more time (add --runs 1)"

	execute := request.Execute
	request.Execute = func(ctx context.Context, run planner.Run) planner.Result {
		began := time.Now()
		r := execute(ctx, run)
		if r.Outcome != nil {
			load := time.Duration(r.Outcome.Run.History.End())
			w.allowance.Observe(time.Now().Add(-load), time.Since(began))
		}
		return r
	}
}
