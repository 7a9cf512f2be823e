package nightly

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// aimedRuns stands for the faults in the cell of a setting's simulated aimed runs.
const aimedRuns = "aimed faults"

// aim makes simulated aimed runs until the time is up. The settings take turns.
func (n *night) aim(ctx context.Context, until time.Time) error {
	stage, end := n.begin(n.simulated())
	defer end()
	var all []*planner.Planner
	mixes := len(matrix.Mixes(n.simulated()))
	for i := range n.cfg.Settings {
		all = append(all, n.require(n.fresh((i+1)*mixes-1))) // the last mix has all faults
	}
	waiting := turns(slices.Clone(all))
	pool := campaign.PoolFor(n.simulated(), n.cfg.Workers)
	pool.Drain, pool.Window = true, pool.Workers()+1
	pool.Run(ctx, func() campaign.Job {
		if n.left(n.within(until)) == 0 {
			return nil
		}
		run, ok := waiting.next(ctx)
		if !ok {
			return nil
		}
		return func(ctx context.Context) campaign.Delivery {
			ctx, cancel := n.withDeadline(ctx, n.lastAimedEnd(until))
			defer cancel()
			r := n.executePlanned(ctx, run, experiment.Options{})
			r.scope = Scope{Setting: run.Spec.Setting, Faults: aimedRuns}
			return func() bool {
				n.enter(context.WithoutCancel(ctx), stage, &r)
				n.progress("aimed runs: %s, %s", run.Spec.Setting, run.Entry.Name)
				return !r.Stopped
			}
		}
	})
	planner.OmitAimed("for lack of time", all...)
	return nil
}

// lastAimedEnd is when an aimed run that outlasts its stage is stopped, so that the later stages can start.
func (n *night) lastAimedEnd(until time.Time) time.Time {
	return until.Add(n.deadline().Sub(until) / 2)
}

// turns is a queue of the planners that have aimed runs left.
type turns []*planner.Planner

func (t *turns) next(ctx context.Context) (planner.Run, bool) {
	for len(*t) > 0 {
		p := (*t)[0]
		*t = (*t)[1:]
		if run, ok := p.Aimed(ctx); ok {
			*t = append(*t, p)
			return run, true
		}
	}
	return planner.Run{}, false
}
