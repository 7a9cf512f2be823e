package nightly

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// aimedRuns stands for the faults in the cell of a setting's simulated aimed runs.
const aimedRuns = "aimed faults"

// aim makes simulated aimed runs until the time is up. The settings take turns. The first round finds the most
// bugs for its cost, so it may use most of the time of later stages.
func (n *night) aim(ctx context.Context, until time.Time) error {
	stage, end := n.begin(n.simulated())
	defer end()
	var all []*planner.Planner
	mixes := len(matrix.Mixes(n.simulated()))
	for i := range n.cfg.Settings {
		all = append(all, n.require(n.fresh((i+1)*mixes-1))) // the last mix has all faults
	}
	overtime := until.Add(n.searchEnd().Sub(until) * 3 / 4)
	running, cancel := n.withDeadline(ctx, n.searchEnd())
	defer cancel()
	waiting := turns(slices.Clone(all))
	unfinished := map[*planner.Run]bool{} // The pool drops the runs that have not started by the deadline.
	pool := campaign.PoolFor(n.simulated(), n.cfg.Workers)
	pool.Drain, pool.Window = true, pool.Workers()+1
	pool.Run(running, func() campaign.Job {
		lastStart := until
		if slices.ContainsFunc(all, (*planner.Planner).InFirstRound) {
			lastStart = overtime
		}
		if n.left(n.within(lastStart)) == 0 {
			return nil
		}
		run, ok := waiting.next(running)
		if !ok {
			return nil
		}
		unfinished[&run] = true
		return func(running context.Context) campaign.Delivery {
			r := n.executePlanned(running, run, experiment.Options{})
			r.scope = Scope{Setting: n.cfg.rowOf(&run.Spec), Faults: aimedRuns}
			return func() bool {
				n.enter(ctx, stage, &r)
				if !r.Stopped {
					delete(unfinished, &run)
				}
				n.progress("aimed runs: %s, %s", run.Spec.Setting, run.Entry.Name)
				return !r.Stopped
			}
		}
	})
	for run := range unfinished {
		n.omitRun(*run)
	}
	n.aimedLate = n.left(overtime) == 0
	planner.OmitAimed("for lack of time", all...)
	return nil
}

// omitRun names an aimed run that was planned, and did not start or end in time.
func (n *night) omitRun(run planner.Run) {
	n.ledger.Omit("an aimed run (%s) of %s, for lack of time", run.Entry.Name, campaign.ScopeOf(&run.Spec))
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

// runProbe implements [planner.Request.RunProbe].
func (n *night) runProbe(ctx context.Context, run planner.Run) (*trial.Outcome, error) {
	stage := n.summary.stage(run.Spec.World)
	if experiment.Simulated(run.Spec.World) {
		r := n.executePlanned(ctx, run, experiment.Options{})
		r.scope = Scope{Setting: n.cfg.rowOf(&run.Spec), Faults: aimedRuns}
		n.enter(ctx, stage, &r)
		return r.out, r.err
	}
	r, err := n.executeInRealTime(ctx, run, nil)
	if err != nil {
		return nil, err
	}
	runs := realTimeRuns{night: n, stage: stage}
	return r.out, cmp.Or(runs.enterRun(ctx, &r), r.err)
}
