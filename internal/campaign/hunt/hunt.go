package hunt

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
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
	h, err := newHunter(ctx, cfg)
	if err != nil {
		return nil, err
	}
	return h.hunt(ctx)
}

// hunter has the state of a running hunt.
type hunter struct {
	Config
	planner search
	swarm   *swarm   // of the default workload
	swarms  []*swarm // of all workloads, each repeated according to its weight
	// opening has the user's scenarios, which own counts, and then the required and the early ones.
	opening []string
	own     int
	// rotation is the order in which the scenarios of servers take turns after the opening.
	rotation       []string
	duties         duties
	aimed          func() []planner.Run
	aimedPlan      ledger.Ledger // the probes and the aimed runs; complete once aimed has returned
	brokenProbes   []*observation
	enteredSurveys []surveyUse
	report         *Report
	announced      int // failures of the report
	keptUndecided  int // run directories
}

func newHunter(ctx context.Context, cfg Config) (*hunter, error) {
	h := &hunter{Config: cfg}
	if err := h.prepare(ctx, nil); err != nil {
		return nil, err
	}
	h.planner = h.swarm.strategy.newPlanner(h)
	h.planAimed(ctx)
	return h, nil
}

func (h *hunter) hunt(ctx context.Context) (*Report, error) {
	bounded, stop := context.WithCancel(ctx)
	defer stop()
	pool, err := h.planner.start(ctx, stop)
	if err != nil {
		return nil, err
	}
	defer h.planner.finish()
	if err := h.recheckKnown(bounded); err != nil {
		return nil, err
	}
	if !h.report.over() {
		if h.aimedAfter() == 0 {
			h.aimed() // makes the probes
		}
		if err := h.search(bounded, pool); err != nil {
			return nil, err
		}
	}
	h.report.Interrupted = ctx.Err() != nil
	if !h.report.Interrupted && !h.report.over() {
		h.report.demands.Merge(&h.aimedPlan)
	}
	return h.report, nil
}

// prepare creates the swarms, the order of the scenarios, and an empty report. The abilities are nil unless the
// machine was probed.
func (h *hunter) prepare(ctx context.Context, abilities []experiment.Ability) error {
	cfg := h.Config
	scenarios, err := cfg.scenarios()
	if err != nil {
		return err
	}
	if h.swarm, err = newSwarm(ctx, &cfg, scenarios, abilities); err != nil {
		return err
	}
	scenarios = h.swarm.strategy.order(h.swarm, scenarios)
	dropped := h.addWorkloads(ctx, scenarios, abilities)
	q := cfg.question()
	q.Faults, q.Pool = h.swarm.faults.requested, h.swarm.faults.names()
	for _, s := range scenarios {
		entry := Scenario{Name: s.Name, Optional: s.Optional}
		if len(h.able(s.Name)) == 0 {
			entry.Inapplicable = h.swarm.unfit[s.Name].Error()
		}
		switch {
		case entry.Inapplicable != "" && (s.own || cfg.Scenarios != ""):
			return fmt.Errorf("the scenario %s does not apply: %s", s.Name, entry.Inapplicable)
		case s.opens:
			q.Opening = append(q.Opening, entry)
		}
		if s.own {
			h.own++
		}
		if entry.Inapplicable == "" && (s.own || !s.Optional || s.early) {
			h.opening = append(h.opening, s.Name)
		}
	}
	h.rotation, h.report = h.rotate(scenarios), newReport(q, cfg.Shard)
	h.report.Notes = h.scenarioNotes(scenarios)
	h.duties = h.newDuties()
	h.report.demands = h.demands()
	h.report.demands.Merge(&dropped)
	for _, w := range h.swarms {
		if note := w.base.EmulationNote(); note != "" && !slices.Contains(h.report.Notes, note) {
			h.report.Notes = append(h.report.Notes, note)
		}
	}
	return h.checkCrashPoints()
}

// addWorkloads creates the swarms of the further workloads. It returns a ledger with those that the flags or
// the promises do not fit.
func (h *hunter) addWorkloads(
	ctx context.Context, scenarios []scenario, abilities []experiment.Ability,
) (dropped ledger.Ledger) {
	h.swarms = []*swarm{h.swarm}
	var again []*swarm
	for _, load := range h.otherWorkloads() {
		other := h.Config
		other.Base.Workload, other.Base.Promised = load.name, true
		w, err := newSwarm(ctx, &other, scenarios, abilities)
		if err != nil {
			workload := ledger.Part(campaign.ScopeOf(&h.Base), ledger.Feature, "the workload "+load.name)
			dropped.Plan(workload, ledger.Plan{Obstacle: err.Error()})
			continue
		}
		w.survey = h.swarm.survey
		h.swarms = append(h.swarms, w)
		if load.distinct {
			again = append(again, w)
		}
	}
	h.swarms = append(h.swarms, again...)
	return dropped
}

// search plans runs and counts them, both in order and exactly the pool's window apart. An error means that the
// first run had no programs, or no world.
func (h *hunter) search(ctx context.Context, pool campaign.Pool) (err error) {
	numbers, release := iter.Pull(h.numbers)
	defer release()
	// Runs under way at the end are cancelled and still delivered, because they may have a violation or a directory.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	deliver := func(number int, o *observation) {
		// Dropping the simulated runs after a failure keeps the report independent of the jobs.
		repeatable := o.failure == nil || o.failure.outcome == nil
		switch {
		case err != nil, h.report.over() && repeatable:
			h.discard(o)
		case ctx.Err() != nil && o.run.Status() != tally.Broken:
			if o.took > 0 {
				h.note("Run %d was stopped after %s, and is not counted.", number+1, seconds(o.took))
			}
			h.discard(o)
		case o.unbuilt != nil && h.report.Blocks == nil:
			err = o.unbuilt
			h.discard(o)
		default:
			h.count(number, h.orBrokenSurvey(ctx, number, o))
		}
		if err != nil || h.report.over() {
			cancel()
		}
	}
	pool.Run(ctx, func() campaign.Job {
		number, ok := numbers()
		if !ok || ctx.Err() != nil {
			return nil
		}
		try := h.nextAttempt(number)
		if try == nil {
			return nil
		}
		return func(ctx context.Context) campaign.Delivery {
			o := try(ctx)
			if o == nil {
				return nil
			}
			return func() bool {
				deliver(number, o)
				return true
			}
		}
	})
	return err
}

// count gives a run to the planner and to the report.
func (h *hunter) count(number int, o *observation) {
	o.number = number
	h.planner.learn(o)
	h.report.add(number, o)
	if h.Failed != nil && o.failure != nil {
		h.Failed(*o.failure)
	}
	if isNew := h.announce(o); !isNew {
		h.discardUnlessUndecided(o)
	}
	if h.Log != nil {
		h.Log(o.entry())
	}
	o.from.parent, o.failureReport = nil, "" // a lead may keep the run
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

// tryIn draws a run from a swarm, and executes it.
func (h *hunter) tryIn(ctx context.Context, w *swarm, number int, from lead) *observation {
	var brokenSurvey *experiment.Spec
	if w.survey.noting != nil {
		w = new(*w)
		w.survey = w.survey.noting(&brokenSurvey)
	}

	s, err := w.next(h.rng(number, ofRuns), h.Base.Seed+uint64(number), &from)
	if err != nil {
		return h.failedToPlan(ctx, s, err)
	}
	o := h.observe(ctx, h.planner.beforeRun(number, s, from))
	o.from = from
	o.brokenSurvey = brokenSurvey
	if from.aimed != nil {
		from.aimed.MarkAimed(&o.run, nil)
	}
	if f := from.drew; f != nil && f.tracks != nil {
		o.firstVerified = len(o.injected) > 0
		if !f.own && !f.named { // so many faults may leave a correct system too little time to serve
			o.run.Series.Name, o.run.Series.Extra = f.Name, true
		}
	}
	if f := from.drew; f != nil && f.stepped {
		o.firstVerified = o.reached(f)
	}
	h.excuseSingleNode(o)
	return o
}

// excuseSingleNode removes the failed start of a run for which only a scenario has asked for one node.
func (h *hunter) excuseSingleNode(o *observation) {
	if f := o.failure; f != nil && f.start != nil && o.test.Nodes == 1 && h.swarm.calm.Nodes > 1 {
		o.failure, o.unstarted, o.idle = nil, true, "the system does not start with one node"
		o.run.Findings, o.run.Untested = nil, o.idle
	}
}

func (h *hunter) note(format string, args ...any) {
	h.report.Notes = append(h.report.Notes, fmt.Sprintf(format, args...))
}
