package hunt

import (
	"cmp"
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// This file executes the runs of a hunt in docker or local.

// realPlanner plans each run when a worker is free for it.
type realPlanner struct {
	h         *hunter
	agenda    agenda
	backlog   *backlog
	seen      *contrast // only counts the new behaviours of a run
	stopTimer func()    // nil: there is no deadline
	probed    bool

	// Tests replace these functions, which start clusters.
	executeRun func(*experiment.Run, context.Context, experiment.Options) (*trial.Outcome, error)
	abilities  func(*experiment.Spec, context.Context) ([]experiment.Ability, error)
}

func newRealPlanner(h *hunter) *realPlanner {
	return &realPlanner{
		h: h, agenda: agenda{planned: map[string]int{}}, backlog: newBacklog(h.duties), seen: newContrast(),
		executeRun: (*experiment.Run).Execute, abilities: (*experiment.Spec).Abilities,
	}
}

func (p *realPlanner) start(ctx context.Context, stop func()) (campaign.Pool, error) {
	h := p.h
	if h.Jobs > 1 && !h.swarm.faults.named { // the faults cannot change under other runs
		if _, err := p.probe(ctx); err != nil {
			return campaign.Pool{}, err
		}
	}
	if h.For > 0 {
		p.agenda.deadline = budgetclock.Now().Add(h.For)
		ctx, p.stopTimer = budgetclock.WithDeadline(ctx, p.agenda.deadline)
		context.AfterFunc(ctx, stop)
	}
	if h.Jobs == 0 {
		return campaign.PoolFor(h.Base.World, 0), nil
	}
	return campaign.Pool{Jobs: h.Jobs, Window: h.Jobs}, nil
}

func (p *realPlanner) plan(number int) attempt {
	if p.agenda.futile || !p.agenda.hasTime() {
		return nil
	}
	w, from := p.choose(number)
	return func(ctx context.Context) *observation {
		o := p.h.tryIn(ctx, w, number, from)
		if p.dropUnavailable(ctx, o) {
			w, from = p.choose(number)
			o = p.h.tryIn(ctx, w, number, from)
		}
		return o
	}
}

func (p *realPlanner) beforeRun(number int, s experiment.Spec, from lead) experiment.Spec {
	name := "random faults"
	if from.drew != nil {
		name = from.drew.Name
	} else if from.aimed != nil {
		name = from.aimed.Entry.Name
	}
	if logf := p.h.Run.Logf; logf != nil {
		logf("run %d: %s (%s)", number+1, name, cmp.Or(s.Nemesis, catalogue.NoFault))
	}
	if p.h.Base.Settle == experiment.AutoSettle && !slices.ContainsFunc(s.Answered(), needsFinalState) {
		s.Settle = briefSettle
	}
	return s
}

func (p *realPlanner) learn(o *observation) {
	p.stopIfFutile(o)
	p.agenda.add(o)
	p.backlog.add(o)
	p.seen.add(o)
}

func (p *realPlanner) finish() {
	if p.stopTimer != nil {
		p.stopTimer()
	}
}

// execute saves a run while it happens, stops it at the first certain violation, and measures it.
func (p *realPlanner) execute(
	ctx context.Context, run *experiment.Run, options experiment.Options, o *observation,
) (out *trial.Outcome, err error) {
	h := p.h
	if h.Out != "" {
		if options.Dir, err = results.Create(h.Out, o.test.Name); err != nil {
			o.unbuilt = err
			return nil, err
		}
		o.path = options.Dir.Path()
	}
	w, began := h.swarmOf(&o.test), budgetclock.Now()
	options.StopOn = slices.DeleteFunc(run.Claims(), func(c checkers.Claim) bool { return !w.counts(run, c) })
	options.FailFast = !h.KeepGoing
	options.Progress = func(s harness.Snapshot) {
		o.timings.Start = cmp.Or(o.timings.Start, budgetclock.Since(began))
		if h.Run.Progress != nil {
			h.Run.Progress(s)
		}
	}
	out, err = p.executeRun(run, ctx, options)
	o.took = budgetclock.Since(began)
	if errors.Is(err, node.ErrNoEngine) || errors.Is(err, node.ErrNoNamespaces) {
		o.unbuilt = err
	}
	if out == nil {
		o.mayLackFault = errors.Is(err, errors.ErrUnsupported) ||
			slices.ContainsFunc(run.Schedule(), func(e harness.Episode) bool {
				return node.NeedsFaultyDisks(nemesis.SpecOf(e.Fault).Needs())
			})
		return nil, err
	}
	o.misplaced = misplacedData(out.Run.Account.Disks)
	for _, f := range out.Run.History.Faults {
		repair := func(p harness.PlannedFault) bool { return p.AfterOutage && *p.ID == f.ID }
		if f.Effect.OK && f.InForce.OK && f.Recovery.OK && !slices.ContainsFunc(out.Run.Account.Planned, repair) {
			o.episodes++
		}
	}
	return out, err
}

// dropUnavailable reports whether a run failed because this machine cannot inject its faults. The hunt
// then continues without them. Probing the machine starts two clusters, so it is put off until this case.
func (p *realPlanner) dropUnavailable(ctx context.Context, o *observation) bool {
	h := p.h
	if !o.mayLackFault || o.run.Stopped || o.unbuilt != nil || p.probed || h.swarm.faults.named {
		return false
	}
	workpool.Alone(ctx) // the faults cannot change under other runs
	lost, err := p.probe(ctx)
	if err != nil || len(lost) == 0 {
		return false // the error of the run is reported
	}
	h.note("These faults are not available here: %s. A run failed with: %s.", textfmt.List(lost), o.run.Reason())
	h.discard(o)
	if o.from.drew != nil {
		p.agenda.planned[o.from.drew.Name]--
	}
	return true
}

// probe prepares the hunt again with the faults that this machine can inject, and returns the others.
func (p *realPlanner) probe(ctx context.Context) (lost []string, err error) {
	h, r := p.h, p.h.report
	abilities, err := p.abilities(&h.swarm.calm, ctx)
	if err != nil {
		return nil, err
	}
	able := hunter{Config: h.Config}
	if err := able.prepare(ctx, abilities); err != nil {
		return nil, err
	}
	lost = slices.DeleteFunc(r.Pool, func(f string) bool { return slices.Contains(able.report.Pool, f) })
	h.swarm, h.swarms, h.rotation, h.duties = able.swarm, able.swarms, able.rotation, able.duties
	r.Pool, r.Opening, r.demands = able.report.Pool, able.report.Opening, able.report.demands
	p.probed, p.backlog.duties = true, able.duties
	if len(lost) > 0 {
		h.aimed = noAimedRuns // they may have those faults
		h.expectFaults(&r.demands, "this machine cannot inject such faults", lost...)
	}
	return lost, nil
}

// mostUndecided is how many undecided runs keep their directories.
const mostUndecided = 3

// discardUnlessUndecided keeps only the directories of the first undecided runs.
func (h *hunter) discardUnlessUndecided(o *observation) {
	if o.path == "" || o.run.Status() != tally.Unknown || h.keptUndecided == mostUndecided {
		h.discard(o)
		return
	}
	h.keptUndecided++
	h.note("Run %d was undecided, and is saved in %s", o.number+1, o.path)
}

// discard removes the directory of a run, if it has one.
func (h *hunter) discard(o *observation) {
	if err := os.RemoveAll(o.path); err != nil {
		h.note("A run directory was not removed: %v.", err)
	}
}

func seconds(d time.Duration) string { return textfmt.Span(d.Round(100 * time.Millisecond)) }
