package gotest

import (
	"testing"
	"time"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// request describes the test to the planner.
func (k *test) request() planner.Request {
	r := planner.Request{
		Spec: k.base, Pinned: k.overrides().Apply(new(experiment.Spec)), DefaultFaults: k.defaultFaults,
		AnyFault: k.opts.nemesis == "" && k.base.SettingDefaults().Nemesis == "",
		Execute:  k.runPlanned,
	}
	if k.opts.nodes != 0 {
		r.Pinned = append(r.Pinned, "nodes")
	}
	r.Runs, r.Rounds = k.runs, planner.RoundsFor(k.base.World, k.runs)
	r.Endless = k.flags.during != 0
	r.Flexible = k.flags.runs == 0 // A test has so few ordinary runs that chance could leave too many undecided.
	r.Unaimed = k.flags.runs == 1
	switch {
	case r.Unaimed:
		r.Limit = "of -assay.runs=1"
	case k.short():
		r.Limit = "of -short"
	case k.brief():
		r.Limit = "they need more time (add -assay.for)"
	}
	return r
}

// short reports whether -short limits the runs. An expected violation may need all of them.
func (k *test) short() bool { return testing.Short() && k.opts.breaks == "" }

// brief reports whether the optional entries of the catalogue get only the test's [planner.Allowance].
func (k *test) brief() bool { return !experiment.Simulated(k.base.World) && k.flags.during == 0 }

// budget returns [planner.Series.Admits] for the flags of the test.
func (k *test) budget() func(*planner.Run) bool {
	started := 0
	return func(run *planner.Run) bool {
		if run.Priority != planner.Needed && !k.wants(run, started) {
			return false
		}
		if !run.IsProbe() {
			started++
		}
		return true
	}
}

// wants reports whether the flags and the timeout permit a run that the verdict does not need, after so many others.
func (k *test) wants(run *planner.Run, started int) bool {
	aimed := run.Entry != nil
	if aimed && (k.flags.runs == 1 || (k.brief() && !k.allowance.Admits(run))) {
		return false
	}

	chosen := k.flags.runs != 0 || k.flags.during != 0
	inShort := started < k.runs || (chosen && !aimed) || k.opts.breaks != ""
	if k.short() && !inShort {
		return false
	}

	if k.short() && run.IsProbe() && run.Entry.Optional && !experiment.Simulated(k.base.World) {
		return false
	}

	length := campaign.NominalTime(&run.Spec)
	if run.Priority == planner.Further {
		return k.searchesOn(length)
	}
	return inShort || k.deadline.admitsOptional(length, k.flags.during != 0)
}

// searchesOn reports whether -assay.for and the timeout leave time for a run of a nominal length.
func (k *test) searchesOn(length time.Duration) bool {
	return budgetclock.Since(k.began) < k.flags.during && k.deadline.admitsOptional(length, true)
}

// jobs returns the limit on the test's runs at a time, or 0 for that of its pool.
func (k *test) jobs() int {
	if k.flags.jobs != 0 || !experiment.Simulated(k.base.World) {
		return k.flags.jobs
	}
	_, jobs := experiment.Concurrent(k.base, 0)
	return jobs
}

// pool returns the workers of the test's series. Simulated runs after the first failure are discarded, because the
// report would otherwise depend on which of them had started. A violation in real time may never recur, so it is kept.
func (k *test) pool() campaign.Pool {
	pool := campaign.PoolFor(k.base.World, k.jobs())
	pool.Drain = !experiment.Simulated(k.base.World)
	return pool
}
