package hunt

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// MostJobs is how many runs can be under way in one shard: guidance lags by so many.
const MostJobs = 32

// Run hunts. An error means that the hunt could not begin. If ctx is done later, the report is
// of the runs until then, and says so. It writes only below [Config.Out]: see [Report.Save]
// and [Failure.Keep].
func Run(ctx context.Context, cfg Config) (*Report, error) {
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

func (h *hunter) hunt(ctx context.Context) (*Report, error) {
	if h.report.inRealTime() && h.Jobs > 1 && !h.swarm.faults.named { // the faults cannot change under other runs
		if err := h.probe(ctx); err != nil {
			return nil, err
		}
	}
	bounded, cancel := h.withDeadline(ctx)
	defer cancel()
	if err := h.known(bounded); err != nil {
		return nil, err
	}
	if !h.report.over() {
		h.search(bounded)
	}
	if h.unbuilt != nil {
		return nil, h.unbuilt
	}
	h.report.Interrupted = ctx.Err() != nil
	return h.report, nil
}

// hunter has the state of a running hunt.
type hunter struct {
	Config
	swarm  *swarm   // of the default workload
	swarms []*swarm // of all workloads, each repeated according to its weight
	// rotation is the order in which the scenarios of servers take turns after the opening.
	rotation  []string
	saved     []savedRun // the corpus of earlier hunts
	unbuilt   error      // why the first run had no programs, or no world
	report    *Report
	announced int // failures of the report

	// For real time. Tests replace the functions, which start clusters.
	agenda    agenda
	probed    []experiment.Ability // nil until the machine was probed
	execute   func(*experiment.Run, context.Context, experiment.Options) (*trial.Outcome, error)
	abilities func(*experiment.Spec, context.Context) ([]experiment.Ability, error)
}

func newHunter(ctx context.Context, cfg Config) (*hunter, error) {
	h := &hunter{Config: cfg, execute: (*experiment.Run).Execute, abilities: (*experiment.Spec).Abilities}
	h.agenda.planned = map[string]int{}
	if err := h.prepare(ctx); err != nil {
		return nil, err
	}
	return h, h.loadCorpus()
}

// prepare creates the swarms, the order of the scenarios, and an empty report.
func (h *hunter) prepare(ctx context.Context) error {
	cfg := h.Config
	scenarios, err := cfg.scenarios()
	if err != nil {
		return err
	}
	if h.swarm, err = newSwarm(ctx, &cfg, scenarios, h.probed); err != nil {
		return err
	}
	if h.swarm.real && !h.swarm.led {
		scenarios = leaderlessOrder(scenarios)
	}
	h.swarms = []*swarm{h.swarm}
	var again []*swarm
	for _, load := range cfg.otherWorkloads() {
		other := cfg
		other.Base.Workload, other.Base.Promised = load.name, true
		if w, err := newSwarm(ctx, &other, scenarios, h.probed); err == nil { // the flags or promises may not fit it
			w.survey = h.swarm.survey
			if h.swarms = append(h.swarms, w); load.distinct {
				again = append(again, w)
			}
		}
	}
	h.swarms = append(h.swarms, again...)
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
	}
	h.rotation, h.report = h.rotate(scenarios), newReport(q, cfg.Shard)
	for _, w := range h.swarms {
		if note := w.base.EmulationNote(); note != "" && !slices.Contains(h.report.Notes, note) {
			h.report.Notes = append(h.report.Notes, note)
		}
	}
	return h.checkCrashPoints()
}

// search plans runs and counts them, both in order and exactly MostJobs apart.
func (h *hunter) search(ctx context.Context) {
	numbers, stop := iter.Pull(h.numbers)
	defer stop()
	if h.report.inRealTime() {
		h.searchInRealTime(ctx, numbers)
		return
	}
	if _, alone := h.namesCrashPoints(); alone {
		h.searchCrashPoints(ctx, numbers)
		return
	}
	began := time.Now()
	var crashes *crashSteps // of the block whose runs are being planned
	var c, counting *corpus // of the blocks whose runs are being planned, and counted
	defer func() { h.finish(counting) }()
	campaign.Pool{Jobs: h.Jobs, Window: MostJobs}.Run(ctx, func() campaign.Job {
		number, ok := numbers()
		if !ok {
			return nil
		}
		if number%h.Block == 0 {
			crashes = h.newCrashSteps(number)
			c = newCorpus()
			c.servers = h.report.ofServers()
			c.restore(h.saved)
		}
		var from lead // the zero lead draws a run
		if !h.report.drawn(number) {
			from = c.choose(h.rng(number, ofParents))
		}
		from.hopeless, from.spent = c.retries.hopeless(), c.retries.spent()
		c := c
		try := crashes.before(number, func(ctx context.Context) *observation { return h.try(ctx, number, from) })
		return func(ctx context.Context) campaign.Delivery {
			if h.For > 0 && time.Since(began) >= h.For {
				return nil
			}
			o := try(ctx)
			return func() bool {
				if ctx.Err() != nil && (o.failure == nil || o.failure.Claim == "") {
					return false
				}
				if counting == nil && o.unbuilt != nil {
					h.unbuilt = o.unbuilt
					return false
				}
				if counting != c {
					h.finish(counting)
					counting = c
				}
				h.count(number, o, c)
				return !h.report.over()
			}
		}
	})
}

// count adds a run to the corpus of its block, and to the report.
func (h *hunter) count(number int, o *observation, c *corpus) {
	o.number = number
	c.add(o)
	h.report.add(number, o)
	h.announce(o)
	if h.Log != nil {
		h.Log(o.entry())
	}
	o.from.parent, o.failureReport = nil, "" // the corpus may keep the run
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

// finish completes the last block of the report, whose corpus is c. That is nil before the first block.
func (h *hunter) finish(c *corpus) {
	if c == nil || !c.servers {
		return
	}
	block := h.report.Blocks[len(h.report.Blocks)-1]
	c.sign(block.Failures)
}

func (h *hunter) try(ctx context.Context, number int, from lead) *observation {
	w := h.plan(number, &from)
	return h.tryIn(ctx, w, number, from)
}

// tryIn draws a run from a swarm, and executes it.
func (h *hunter) tryIn(ctx context.Context, w *swarm, number int, from lead) *observation {
	s, err := w.next(h.rng(number, ofRuns), h.Base.Seed+uint64(number), &from)
	if err != nil {
		return &observation{failure: failed(s, err)}
	}
	if name := "random faults"; w.real && h.Run.Logf != nil {
		if from.drew != nil {
			name = from.drew.Name
		}
		h.Run.Logf("run %d: %s (%s)", number+1, name, cmp.Or(s.Nemesis, noFault))
	}
	o := h.observe(ctx, h.economize(w, s))
	o.from = from
	h.excuseSingleNode(o)
	return o
}

// excuseSingleNode removes the failed start of a run for which only a scenario has asked for one node.
func (h *hunter) excuseSingleNode(o *observation) {
	if f := o.failure; f != nil && f.start != nil && o.test.Nodes == 1 && h.swarm.calm.Nodes > 1 {
		o.failure, o.unstarted, o.idle = nil, true, "the system does not start with one node"
	}
}
