package gotest

import (
	"cmp"
	"testing"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// request describes the test to the planner.
func (k *test) request() planner.Request {
	r := planner.Request{
		Spec: k.base, Pinned: k.overrides().Apply(new(experiment.Spec)), DefaultFaults: k.defaultFaults,
		AnyFault: k.opts.nemesis == "" && k.base.SettingDefaults().Nemesis == "",
		Options:  k.with(experiment.Options{}),
	}
	if k.opts.nodes != 0 {
		r.Pinned = append(r.Pinned, "nodes")
	}
	r.Runs, r.Until = k.runs, k.began.Add(k.flags.during)
	r.Chosen = k.flags.runs != 0 || k.flags.during != 0
	r.Short = testing.Short() && k.opts.breaks == "" // an expected violation may need all runs
	r.Brief = !experiment.Simulated(k.base.World) && k.flags.during == 0
	if k.flags.runs != 1 {
		r.Rounds = planner.RoundsFor(k.base.World, k.runs)
	}
	return r
}

// jobs returns how many runs the test makes at a time.
func (k *test) jobs() int {
	_, jobs := experiment.Concurrent(k.base, 0)
	return cmp.Or(k.flags.jobs, jobs)
}

// pool returns the workers of the test's series. Simulated runs after the first failure are discarded, because the
// report would otherwise depend on which of them had started. A violation in real time may never recur, so it is kept.
func (k *test) pool() campaign.Pool {
	pool := campaign.PoolFor(k.base.World, k.jobs())
	pool.Drain = !experiment.Simulated(k.base.World)
	return pool
}

// reportOmittedRuns names the runs that a flag has left out.
func (k *test) reportOmittedRuns(plan *planner.Series) {
	switch {
	case k.flags.runs == 1:
		planner.OmitAimed("because of -assay.runs=1", plan.Planner)
	case plan.CutShort():
		planner.OmitAimed("because of -short", plan.Planner)
	case plan.Brief:
		plan.Ledger.Omit("a long outage and some other aimed runs, which need -assay.for in real time")
	}
}
