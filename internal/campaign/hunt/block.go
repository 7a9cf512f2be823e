package hunt

import (
	"cmp"
	"context"
	"strconv"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
)

// A block is some consecutive runs of a hunt. It is a series of its own, so nothing but its own runs can guide it.
type block struct {
	*hunter
	first, end int // the numbers of its runs
	number     int // of the next run

	ledger  ledger.Ledger
	cursor  *planner.Plan
	tally   *Tally // nil until a run has ended
	seen    *contrast
	targets targets
	crashes *crashSteps

	unbuilt error // why the hunt's first run had no programs, no world or no client
}

// An attempt executes a run, on any goroutine. It returns nil if the hunt has ended meanwhile.
type attempt func(context.Context) *observation

func (h *hunter) newBlock(index int) *block {
	b := &block{hunter: h, first: index * h.Block, end: (index + 1) * h.Block, seen: newContrast()}
	b.number = b.first
	if h.Seeds > 0 {
		b.end = min(b.end, h.Seeds)
	}
	return b
}

// run makes the runs of the block, and reports whether the next block may follow.
func (b *block) run(ctx context.Context) (complete bool) {
	if b.first >= b.end {
		return false
	}

	request := b.plan.From(b.first)
	request.Guide = b.guide
	request.Stopped = b.noteStopped

	series := planner.Series{Ledger: &b.ledger, Pool: b.pool()}
	series.Admits = func(run *planner.Run) bool { return (run.IsRepetition() || b.number < b.end) && b.mayBegin() }
	b.cursor = series.Add(request)
	series.Run(ctx)

	if b.tally == nil {
		return false
	}
	b.seen.sign(b.tally.Failures)
	b.report.endBlock()
	return b.tally.Runs == b.end-b.first
}

// pool returns the workers. In a simulator its window is fixed, so that the guidance is the same with any number of jobs.
func (h *hunter) pool() campaign.Pool {
	switch {
	case h.crashOnly != nil:
		return campaign.Pool{Jobs: 1, Window: 1}
	case h.world.Simulated:
		return campaign.Pool{Jobs: h.Jobs, Window: MostJobs}
	}

	pool := campaign.Pool{Jobs: h.Jobs, Window: h.Jobs}
	if h.Jobs == 0 {
		pool = campaign.PoolFor(h.Base.World, 0)
	}
	pool.Drain = true // A violation in real time may never recur.
	return pool
}

// guide is [planner.Request.Guide]. A probe is not one of the hunt's runs, so it shares the number of the next.
func (b *block) guide(run *planner.Run) (func(context.Context) planner.Result, func(planner.Result) bool) {
	if !run.IsRepetition() {
		run.Index = b.number
	}
	if !run.IsRepetition() && !run.IsProbe() {
		b.number++
	}

	var o *observation
	try := b.attemptAt(*run)
	execute := func(ctx context.Context) planner.Result {
		if !b.world.Simulated || !b.budget.expired() { // The run may have waited for a worker.
			o = try(ctx)
		}
		if o == nil {
			return planner.Result{Run: ledger.Run{Stopped: true}}
		}

		o.Ignored = o.sourceOnly
		if !o.planned.IsProbe() {
			o.Cell = b.cell(o.Series.Extra)
		}
		return o.Result
	}
	return execute, func(r planner.Result) bool {
		o.Result = r
		return b.count(o)
	}
}

func (b *block) cell(extra bool) ledger.Cell {
	return ledger.Cell{Group: "block", Name: strconv.Itoa(b.first), Extra: extra}
}

// attemptAt returns what is executed for a planned run. A targeted run or a crash point may take its place.
func (b *block) attemptAt(run planner.Run) attempt {
	try := func(ctx context.Context) *observation {
		b.logStart(&run)
		if !run.IsProbe() {
			run.Spec = b.economize(run.Spec)
		}
		return b.observe(ctx, run)
	}
	if run.IsProbe() || run.IsRepetition() {
		return try
	}

	// The sources of crash points depend on the probes, which have ended before the first run.
	if b.crashOnly != nil {
		return b.crashOnly.attempt(b.cursor.LacksDeletes())
	}
	if run.Index == b.first {
		b.crashes = b.newCrashSteps(b.first, b.cursor.LacksDeletes())
	}

	if !b.report.drawn(run.Index) {
		try = b.targeted(b.targets.next(), try)
	}
	return b.crashes.before(run.Index, try)
}

// targeted returns the targeted run of a lead if that is valid, and otherwise another attempt.
func (h *hunter) targeted(from lead, otherwise attempt) attempt {
	return func(ctx context.Context) *observation {
		s, err := h.target(from)
		if err != nil {
			return otherwise(ctx)
		}

		o := h.observe(ctx, h.plan.RunOf(s))
		o.from = from
		return o
	}
}

func (h *hunter) noteStopped(r *planner.Result) {
	if r.Elapsed > 0 {
		h.note("Run %d was stopped after %s, and is not counted.", r.Number+1, seconds(r.Elapsed))
	}
	r.Discard()
}

// count gives a run that the ledger has entered to the report. It returns false if that ends the hunt.
func (b *block) count(o *observation) (proceed bool) {
	if o.unbuilt != nil && b.report.Blocks == nil {
		o.Discard()
		b.unbuilt = o.unbuilt
		return false
	}
	if b.tally == nil {
		b.tally = b.report.beginBlock(b.first, &b.ledger)
	}

	b.learn(o)
	b.report.add(o)
	if b.Failed != nil && o.failure != nil {
		b.Failed(*o.failure)
	}
	if isNew := b.announce(o); !isNew {
		b.discardUnlessUndecided(o)
	}

	if b.Log != nil && (!o.planned.IsProbe() || o.failure != nil) {
		b.Log(o.entry())
	}
	if b.Progress != nil && !o.planned.IsProbe() {
		b.Progress(b.report)
	}

	// A lead may keep the run.
	o.from.parent = nil
	o.Outcome = nil
	o.failureReport = ""
	return !b.report.over()
}

// learn receives the counted runs in order.
func (b *block) learn(o *observation) {
	b.seen.add(o)
	if b.world.StateMachines {
		b.targets.add(o)
	}
	if b.world.Compiled && o.failure != nil {
		b.seen.suspect(o)
	}

	b.budget.shortest = min(cmp.Or(b.budget.shortest, o.Elapsed), o.Elapsed)
	if o.misplaced != "" && o.Untested != "" {
		b.ledger.Gap("%s", o.misplaced)
		b.budget.futile = !b.KeepGoing
	}
}
