package hunt

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/campaign/planner"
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
	report *Report
	budget budget

	crashOnly *crashOnly // nil unless the hunt tests nothing but crash points

	announced     int // failures of the report
	keptUndecided int // run directories

	// executeRun is replaced by tests, because it starts a cluster.
	executeRun func(*experiment.Run, context.Context, experiment.Options) (*trial.Outcome, error)
}

func newHunter(cfg Config) (h *hunter, err error) {
	h = &hunter{Config: cfg, world: experiment.WorldNamed(cfg.Base.World), executeRun: (*experiment.Run).Execute}

	request := cfg.request()
	if request.Scenarios, err = cfg.scenarios(); err != nil {
		return nil, err
	}
	if h.plan, err = planner.Explore(request); err != nil {
		return nil, err
	}
	if _, alone := h.namesCrashPoints(); alone {
		h.crashOnly = h.newCrashOnly()
	}

	h.report = newReport(h.describePlan(cfg.question()), cfg.Shard)
	h.report.evidence.Merge(&h.plan.Ledger)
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

		entry := Scenario{Name: x.Name, Optional: !x.Required()}
		if x.Unfit != nil {
			entry.Inapplicable = x.Unfit.Error()
		}
		q.Opening = append(q.Opening, entry)
	}
	return q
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

	complete := true
	for index := h.Shard.Index; complete && !h.report.over(); index += h.Shard.Of {
		b := h.newBlock(index)
		if complete = b.run(bounded); b.unbuilt != nil {
			return nil, b.unbuilt
		}
	}

	if h.crashOnly != nil {
		h.crashOnly.finish()
	}
	h.report.Interrupted = ctx.Err() != nil
	return h.report, nil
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
