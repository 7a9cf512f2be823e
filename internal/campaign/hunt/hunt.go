package hunt

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sync"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// MostJobs is how many runs can be under way in one shard: guidance lags by so many.
const MostJobs = 32

// Run hunts. An error means that the hunt could not begin. If ctx is done later, the report is
// of the runs until then, and says so. It writes only below [Config.Out]: see [Report.Save]
// and [Failure.Keep].
func Run(ctx context.Context, cfg Config) (*Report, error) {
	cfg.Base = experiment.WithDiskProbe(ctx, cfg.Base)
	cfg.useDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}

	h, err := newHunter(cfg)
	if err != nil {
		return nil, err
	}
	return h.hunt(ctx)
}

// hunter has the state of a running hunt.
type hunter struct {
	Config
	world  experiment.World
	plan   *planner.Sequence
	needs  planner.Needs
	report *Report

	budget  budget
	blocks  map[int]*block // those with runs under way, by index
	crashes *crashSteps    // of the block whose runs are being planned

	brokenProbes  sync.Map // *observation by scenario
	announced     int      // failures of the report
	keptUndecided int      // run directories

	// executeRun is replaced by tests, because it starts a cluster.
	executeRun func(*experiment.Run, context.Context, experiment.Options) (*trial.Outcome, error)
}

func newHunter(cfg Config) (h *hunter, err error) {
	h = &hunter{
		Config: cfg, world: experiment.WorldNamed(cfg.Base.World),
		blocks: map[int]*block{}, executeRun: (*experiment.Run).Execute,
	}

	request := cfg.request()
	request.Execute = h.probe
	if request.Scenarios, err = cfg.scenarios(); err != nil {
		return nil, err
	}
	if h.plan, err = planner.Explore(request); err != nil {
		return nil, err
	}

	h.needs = h.plan.Needs()
	if _, alone := h.namesCrashPoints(); alone {
		h.needs = h.crashPointNeeds()
	}
	h.report = newReport(h.describePlan(cfg.question()), cfg.Shard)
	h.enterDemands(&h.report.demands)

	h.report.Notes = h.plan.Notes()
	for _, w := range h.plan.Spaces {
		if note := w.Calm.EmulationNote(); note != "" && !slices.Contains(h.report.Notes, note) {
			h.note("%s", note)
		}
	}
	return h, h.checkCrashPoints()
}

// describePlan completes a question. It lists the scenarios that the user has chosen, and those of servers that are not
// aimed. The ledger accounts for the aimed ones.
func (h *hunter) describePlan(q Question) Question {
	q.Faults = h.plan.Main().NamedFaults()
	q.Pool = h.plan.Main().RandomFaults()

	for _, x := range h.plan.Scenarios {
		if !x.Chosen() && (x.Aimed() || x.Random || h.world.StateMachines) {
			continue
		}

		entry := Scenario{Name: x.Name, Optional: !h.plan.Required(x)}
		if x.Unfit != nil {
			entry.Inapplicable = x.Unfit.Error()
		}
		q.Opening = append(q.Opening, entry)
	}
	return q
}

// enterDemands enters the obligations of the hunt, and what its defaults leave out.
func (h *hunter) enterDemands(l *ledger.Ledger) {
	for o, need := range h.needs {
		if h.Partial {
			need = ledger.Incidental
		}
		l.Require(o, need)
	}

	h.plan.ExpectFaults(l)
	if !h.Partial {
		planner.ExpectPromises(l, h.plan.Main().Calm)
	}
}

func (h *hunter) hunt(ctx context.Context) (*Report, error) {
	bounded, stop := context.WithCancel(ctx)
	defer stop()
	if h.For > 0 && !h.world.Simulated {
		h.budget.deadline = budgetclock.Now().Add(h.For)
		bounded, stop = budgetclock.WithDeadline(bounded, h.budget.deadline)
		defer stop()
	}

	if err := h.recheckKnown(bounded); err != nil {
		return nil, err
	}
	if !h.report.over() {
		if err := h.search(bounded); err != nil {
			return nil, err
		}
	}

	h.report.Interrupted = ctx.Err() != nil
	if !h.report.Interrupted && !h.report.over() {
		h.report.demands.Merge(&h.plan.Ledger)
	}
	return h.report, nil
}

// pool returns the workers of the search, and the function that plans their runs.
func (h *hunter) pool(ctx context.Context) (_ campaign.Pool, next func(number int) attempt, finish func()) {
	if _, alone := h.namesCrashPoints(); alone {
		only := h.newCrashOnly()
		return campaign.Pool{Jobs: 1, Window: 1}, only.next, only.finish
	}

	h.plan.Prepare(ctx)
	pool := campaign.Pool{Jobs: h.Jobs, Window: MostJobs}
	if !h.world.Simulated {
		pool.Window = h.Jobs
	}
	if !h.world.Simulated && h.Jobs == 0 {
		pool = campaign.PoolFor(h.Base.World, 0)
	}
	return pool, h.next, func() {}
}

// search plans runs and counts them, both in order and exactly the pool's window apart. An error means that the
// first run had no programs, or no world.
func (h *hunter) search(ctx context.Context) (err error) {
	pool, next, finish := h.pool(ctx)
	defer finish()
	defer h.signLastBlock()

	numbers, release := iter.Pull(h.numbers)
	defer release()

	// Runs under way at the end are cancelled and still delivered, because they may have a violation or a directory.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	deliver := func(number int, o *observation) bool {
		if err == nil {
			err = h.deliver(ctx, number, o)
		} else {
			o.discard()
		}
		if err != nil || h.report.over() {
			cancel()
		}
		return true
	}

	pool.Run(ctx, func() campaign.Job {
		number, ok := numbers()
		if !ok || ctx.Err() != nil || !h.mayBegin() {
			return nil
		}

		try := next(number)
		return func(ctx context.Context) campaign.Delivery {
			if o := try(ctx); o != nil {
				return func() bool { return deliver(number, o) }
			}
			return nil
		}
	})

	if err == nil && h.report.Blocks == nil {
		h.countBrokenProbe()
	}
	return err
}

// countBrokenProbe reports a violation in the probes of a hunt that had no time left for a run.
func (h *hunter) countBrokenProbe() {
	for _, stored := range h.brokenProbes.Range {
		h.count(h.Shard.Index*h.Block, stored.(*observation))
		return
	}
}

// deliver counts a run, unless the hunt has ended meanwhile.
func (h *hunter) deliver(ctx context.Context, number int, o *observation) error {
	// Dropping the simulated runs after a failure keeps the report independent of the jobs.
	repeatable := o.failure == nil || o.failure.outcome == nil
	if h.report.over() && repeatable {
		o.discard()
		return nil
	}

	o = h.orBrokenProbe(number, o)
	if ctx.Err() != nil && o.run.Status() != tally.Broken {
		if o.took > 0 {
			h.note("Run %d was stopped after %s, and is not counted.", number+1, seconds(o.took))
		}
		o.discard()
		return nil
	}
	if o.unbuilt != nil && h.report.Blocks == nil {
		o.discard()
		return o.unbuilt
	}

	h.count(number, o)
	return nil
}

// count gives a run to its block and to the report.
func (h *hunter) count(number int, o *observation) {
	o.number = number
	h.learn(o)
	h.report.add(number, o)
	for _, study := range o.planned.Studies {
		h.report.currentLedger().Merge(&study.Ledger)
	}

	if h.Failed != nil && o.failure != nil {
		h.Failed(*o.failure)
	}
	if isNew := h.announce(o); !isNew {
		h.discardUnlessUndecided(o)
	}
	if h.Log != nil {
		h.Log(o.entry())
	}

	// A lead may keep the run.
	o.from.parent = nil
	o.failureReport = ""
	if h.Progress != nil {
		h.Progress(h.report)
	}
}

// announce calls Found if a run has added a failure to the report, and reports whether it has.
func (h *hunter) announce(o *observation) bool {
	if o.failure == nil {
		return false
	}

	added := h.report.Total().Failures[h.announced:]
	h.announced += len(added)
	for i := range added {
		if h.Found != nil {
			h.Found(&added[i])
		}
	}
	return len(added) > 0
}

func (h *hunter) note(format string, args ...any) {
	h.report.Notes = append(h.report.Notes, fmt.Sprintf(format, args...))
}
