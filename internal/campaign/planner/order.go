package planner

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// A slow store or a busy machine has time for only a part of the plan, so runs in real time have an order of their
// own, and wait for no run whose result they do not need.

func (r *Request) inRealTime() bool { return !experiment.Simulated(r.Spec.World) }

// rank orders aimed runs and probes in real time. Within a rank, the order of the catalogue applies.
func rank(run Run) int {
	switch e := run.Entry; {
	case e.Early:
		return 0
	case !e.Optional:
		return 1
	case run.IsProbe(), e.During == catalogue.Compaction:
		return 2
	}
	return 3
}

// blocksRounds reports whether a run is a probe that all aimed runs wait for.
func (p *Plan) blocksRounds(run *Run) bool {
	return run.IsProbe() && !(p.inRealTime() && run.Entry.Optional)
}

// aimsFirst reports whether the early entries precede the first ordinary run, which costs as much as all of them.
func (p *Plan) aimsFirst() bool { return p.inRealTime() && p.Optional && !p.compares() }

func (p *Plan) precedesOpening(run *Run) bool {
	return p.aimsFirst() && (run.Entry.Early || p.blocksRounds(run))
}

// addProbedRuns completes the queued rounds with the runs that a later probe has made possible.
func (p *Plan) addProbedRuns() {
	can := p.shared.can
	can.refuted = p.refuted
	can.onlyProbed = true
	for round := range min(p.rounds, p.Rounds) {
		p.enqueue(p.Aim(new(ledger.Ledger), round, can), round)
	}
}

func (p *Plan) sortQueue() {
	if p.inRealTime() {
		slices.SortStableFunc(p.queue, func(a, b Run) int { return cmp.Or(a.round-b.round, rank(a)-rank(b)) })
	}
}
