package planner

import (
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/nemesis"
)

// The seeds of aimed runs are far from those of ordinary runs, and differ between requests with neighbouring seeds.
const seedsPerRound, seedsPerEntry, seedsPerWalk = 100_003, 1000, 41

// Aim returns the aimed runs of one round, counted from 0. The same request gives the same runs. The first round also
// enters the scenarios that concern the request's claims and faults, and that its load rules out.
func (r *Request) Aim(l *ledger.Ledger, round int, can Abilities) (runs []Run) {
	if round >= RoundsFor(r.Spec.World, r.world().Campaign.Runs) {
		return r.laterRound(round, can)
	}

	a := r.fitter(round, can)
	for i, e := range catalogue.FirstRound(r.Spec.World) {
		if !r.includes(e) || (can.onlyProbed && !e.AwaitsProbe()) {
			continue
		}

		fitted, err := a.fit(e, a.seed(i), "")
		if round == 0 && err != nil {
			a.enterUnfit(l, e)
		}
		if e.Sites == "" && !e.Options {
			runs = append(runs, fitted...)
		}
		if e.Options {
			for _, with := range optionsOf(r.Spec, false).extremes() {
				fitted, _ = a.fit(e, a.seed(i), with) // The error is the same as above.
				runs = append(runs, fitted...)
			}
		}
		for walk := 1; walk < e.Walks; walk++ {
			fitted, _ = a.fit(e, a.seed(i)+uint64(walk*seedsPerWalk), "") // Another walk may fit.
			runs = append(runs, fitted...)
		}
		for _, step := range can.stepsFor(e) {
			fitted, _ = a.fit(e, nemesis.SeedWithLead(a.seed(i), step.Node, r.Spec.Nodes), step.Name) // as above
			runs = append(runs, fitted...)
		}
	}
	return runs
}

// seed returns the seed of a scenario of the first round.
func (a *fitter) seed(entry int) uint64 {
	return a.Spec.Seed + uint64(a.turn)*seedsPerRound + uint64((entry+1)*seedsPerEntry)
}

// laterRound returns a round of the sequence that has only aimed scenarios.
func (r *Request) laterRound(round int, can Abilities) (runs []Run) {
	q := newSequence(newSpace(*r, false), catalogue.FirstRound(r.Spec.World), can)
	q.arrange()

	for i := range q.round {
		slot := q.Slot(round*len(q.round) + i)
		seed := r.Spec.Seed + uint64(round)*seedsPerRound + uint64(seedsPerEntry+i*seedsPerWalk)
		run, err := q.draw(slot, seed, func(topic) Abilities { return can })
		if err == nil && (!can.onlyProbed || run.Entry.AwaitsProbe()) {
			runs = append(runs, run)
		}
	}
	return runs
}

// Expect enters the series of some aimed runs, which are omissions until they get a run.
func (r *Request) Expect(l *ledger.Ledger, runs []Run) {
	for _, run := range runs {
		l.Plan(run.series, ledger.Plan{Obstacle: r.Limit})
		r.expectDeclared(l, &run)
	}
}
