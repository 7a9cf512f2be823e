package gotest

import (
	"cmp"
	"sync/atomic"
	"testing"
	"time"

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

const forLackOfTime = "for lack of time (use a longer -timeout)"

// reportOmittedRuns names the runs that a flag or the timeout has left out.
func (k *test) reportOmittedRuns(plan *planner.Series) {
	switch {
	case k.flags.runs == 1:
		planner.OmitAimed("because of -assay.runs=1", plan.Planner)
	case !plan.CutShort() && plan.Brief:
		plan.Ledger.Omit("a long outage and some other aimed runs, which need -assay.for in real time")
	case !plan.CutShort():
	case testing.Short():
		planner.OmitAimed("because of -short", plan.Planner)
	case plan.InFirstRound():
		planner.OmitAimed(forLackOfTime, plan.Planner)
	default:
		plan.Ledger.Omit("further seeds, %s", forLackOfTime)
	}
}

// started is when the timeout of go test began, or shortly before.
var started = time.Now()

// aimedTime is how long the aimed runs of all tests in this process have taken.
var aimedTime atomic.Int64

// A pace keeps the tests of a package within their timeout, without knowing how many follow.
//
// Aimed runs may add a quarter of the timeout in all. After that, a test takes no longer than its ordinary runs would,
// and aimed runs replace its further seeds. In the second half of the timeout it takes half as long, which wins the
// added time back.
type pace struct {
	runs     int           // ordinary ones that the test would have
	ordinary time.Duration // the time of the first
	spent    time.Duration
	ended    int // runs
	running  int
}

func (p *pace) add(r *planner.Result) {
	p.ordinary = cmp.Or(p.ordinary, r.Elapsed)
	p.ended++
	p.spent += r.Elapsed
	if r.Entry != nil {
		aimedTime.Add(int64(r.Elapsed))
	}
}

// outOfTime reports whether the test should end, given the time that the process and its aimed runs have taken.
func (p *pace) outOfTime(timeout, elapsed, aimed time.Duration) bool {
	limit := p.ordinary * time.Duration(p.runs)
	switch {
	case elapsed > timeout/2:
		limit /= 2
	case aimed < timeout/4:
		return false
	}
	return p.spent+time.Duration(p.running+1)*p.ordinary > limit
}

// outOfTime returns planner.Budget.OutOfTime. A test that expects a violation needs all of its runs.
// With -short, a test has no more runs in all than it has ordinary ones.
func (k *test) outOfTime(p *pace) func(runs int) bool {
	deadline, bounded := k.Deadline()
	if k.opts.breaks != "" {
		return nil
	}
	return func(runs int) bool {
		p.running = runs - p.ended
		if testing.Short() && runs >= p.runs {
			return true
		}
		return bounded && p.outOfTime(deadline.Sub(started), time.Since(started), time.Duration(aimedTime.Load()))
	}
}
