package hunt

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/budgetclock"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// An attempt executes a run, on any goroutine. It returns nil if the hunt has ended meanwhile.
type attempt func(context.Context) *observation

// A block is what its runs have shown so far.
type block struct {
	seen    *contrast
	targets targets
	retries *planner.Retries
	studies []*planner.Study // whose violations were counted
}

func (h *hunter) blockOf(number int) *block {
	index := number / h.Block
	if h.blocks[index] == nil {
		h.blocks[index] = &block{seen: newContrast(), retries: h.plan.Retries(h.needs)}
	}
	return h.blocks[index]
}

// next returns the run with a number: that of the plan, unless earlier runs guide its place.
func (h *hunter) next(number int) attempt {
	slot, from := h.guide(number)
	try := func(ctx context.Context) *observation { return h.try(ctx, number, slot, from) }

	if number%h.Block == 0 {
		h.crashes = h.newCrashSteps(number)
	}
	try = h.crashes.before(number, try)

	return func(ctx context.Context) *observation {
		if h.world.Simulated && h.budget.expired() { // The run may have waited for a worker.
			return nil
		}
		return try(ctx)
	}
}

func (h *hunter) guide(number int) (planner.Slot, lead) {
	b := h.blockOf(number)
	if h.world.Simulated && h.report.drawn(number) {
		return h.plan.Slot(number), lead{}
	}

	// The first runs of a block meet most obligations that do not block the verdict.
	all := h.world.Simulated && number%h.Block >= 2*MostJobs
	if slot, ok := b.retries.Next(number, h.report.uncounted(number), all); ok {
		return slot, lead{}
	}
	return h.plan.Slot(number), b.targets.next()
}

// try makes the targeted run of a lead if that is valid, and otherwise the run of a slot.
func (h *hunter) try(ctx context.Context, number int, slot planner.Slot, from lead) (o *observation) {
	if s, err := h.target(from); err == nil {
		o = h.observe(ctx, planner.Run{Spec: s})
		o.from = from
		return o
	}

	run, err := h.plan.Run(ctx, slot, h.Base.Seed+uint64(number))
	if err != nil {
		o = h.failedToPlan(ctx, h.Base, err)
	} else {
		h.logStart(number, &run)
		run.Spec = h.economize(run.Spec)
		o = h.observe(ctx, run)
	}
	o.slot = slot
	h.excuseSmallCluster(o)
	return o
}

// excuseSmallCluster removes the failed start of a run for which only a scenario has asked for one node, or for smaller
// quorums.
func (h *hunter) excuseSmallCluster(o *observation) {
	single := o.test.Nodes == 1 && h.plan.Main().Calm.Nodes > 1
	bare := o.planned.Entry != nil && o.planned.Entry.Bare
	if o.failure == nil || o.failure.start == nil || !(single || bare) {
		return
	}

	o.failure = nil
	o.unstarted = true
	o.idle = "the system does not start with one node"
	if bare {
		o.idle = "the system does not start with these quorums"
	}
	o.run.Findings = nil
	o.run.Untested = o.idle
}

// probe makes a probe of the plan, and keeps one with a violation for the report. The hunt's own runs report a subject
// that cannot start.
func (h *hunter) probe(ctx context.Context, probe planner.Run) planner.Result {
	o, out := h.observeWith(ctx, probe, h.Run)
	result := probe.Classify(ctx, out, o.err)
	if result.Status() == tally.Broken && o.failure != nil {
		h.brokenProbes.Store(probe.Entry, o)
	} else {
		o.discard()
	}
	return result
}

// orBrokenProbe returns a probe with a violation in place of the first run of each block that depends on it. The report
// then does not depend on which job or shard happened to make the probe.
func (h *hunter) orBrokenProbe(number int, o *observation) *observation {
	b := h.blockOf(number)
	for _, study := range o.planned.Studies {
		if o.run.Status() == tally.Broken || slices.Contains(b.studies, study) {
			continue
		}

		b.studies = append(b.studies, study)
		for _, probe := range study.Probes {
			if stored, ok := h.brokenProbes.Load(probe.Entry); ok {
				broken := *stored.(*observation)
				broken.slot = o.slot
				broken.crashPoints = o.crashPoints
				o.discard()
				return &broken
			}
		}
	}
	return o
}

// learn receives the counted runs in order.
func (h *hunter) learn(o *observation) {
	if o.number%h.Block == 0 {
		h.signLastBlock()
	}

	b := h.blockOf(o.number)
	b.seen.add(o)
	b.retries.Add(o.slot, o.run)
	if h.world.StateMachines {
		b.targets.add(o)
	}
	if h.world.Compiled && o.failure != nil {
		b.seen.suspect(o)
	}

	h.budget.shortest = min(cmp.Or(h.budget.shortest, o.took), o.took)
	if o.misplaced != "" && o.run.Untested != "" {
		h.report.evidence.Gap("%s", o.misplaced)
		h.budget.futile = !h.KeepGoing
	}
}

// signLastBlock gives the failures of the report's last block their signatures, and releases the block.
func (h *hunter) signLastBlock() {
	if blocks := h.report.Blocks; blocks != nil {
		last := blocks[len(blocks)-1]
		h.blockOf(last.First).seen.sign(last.Failures)
		delete(h.blocks, last.First/h.Block)
	}
}

// A budget says whether further runs may begin.
type budget struct {
	deadline time.Time     // zero: none
	shortest time.Duration // of the runs in real time so far, from start to verdict
	futile   bool          // power faults cannot reach the data, so no further run can make the hunt hold
}

func (b *budget) expired() bool { return !b.deadline.IsZero() && budgetclock.Until(b.deadline) <= 0 }

// mayBegin reports whether another run may end in time. In a simulator, the time starts with the first planned run.
func (h *hunter) mayBegin() bool {
	b := &h.budget
	if h.For > 0 && b.deadline.IsZero() {
		b.deadline = budgetclock.Now().Add(h.For)
	}
	return !b.futile && (b.deadline.IsZero() || budgetclock.Until(b.deadline) > b.shortest)
}
