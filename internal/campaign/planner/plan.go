package planner

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// A Plan is the position of a request in its sequence.
type Plan struct {
	Request
	ledger *ledger.Ledger
	shared *scopeState

	position int             // of the first slot that has not been queued
	queue    []queued        // in the order of the sequence
	probes   map[Topic][]Run // those that have not started; a topic is missing until its probes are planned
	shares   []*share        // nil in an exploration, whose random runs take the place of ordinary ones
	retries  retries
	refuted  []checkers.Claim // unpromised claims that the first ordinary runs broke

	started, ended int
	ordinary       int  // runs that were started
	stalled        bool // the budget has admitted none of its remaining runs
}

// queued is a run, or a slot whose runs depend on results that are not known yet.
type queued struct {
	run    *Run
	slot   slot
	awaits Topic
}

// runID identifies a probe or an aimed run, which several requests of a scope may have.
type runID struct {
	series ledger.Series
	seed   uint64
	faults string
}

func newPlan(l *ledger.Ledger, r Request, shared *scopeState) *Plan {
	if r.sequence == nil {
		r.sequence = NewSequence(r)
	}
	l.Merge(&r.sequence.Ledger)

	p := &Plan{Request: r, ledger: l, shared: shared, position: r.from, probes: map[Topic][]Run{}, retries: newRetries()}
	if !p.explores() {
		p.addShares()
		p.Runs = len(p.shares)
		p.AddRuns(r.Runs - p.Runs)
	}

	// These probes are tests too, so they are omissions if the time ends before a run needs them.
	if r.Rounds > 0 || (p.explores() && r.from == 0 && p.sequence.hasFirstRound()) {
		p.planProbes(Basics)
		p.planProbes(Details)
	}
	p.advance()
	return p
}

func (p *Plan) explores() bool { return p.sequence.Main().explores }

// Left estimates how many planned runs have not ended. It is 0 only if there is none.
func (p *Plan) Left() int {
	unstarted := max(0, p.Runs-p.ordinary) + len(p.queue) + len(p.probes[Basics]) + len(p.probes[Details])
	return p.started - p.ended + unstarted
}

// next returns the first run that can start and that the budget admits, in the order of the package comment.
func (p *Plan) next(admits func(*Run) bool) (Run, bool) {
	p.stalled = false
	if run, ok := p.nextRetry(admits, false); ok {
		return run, true
	}
	if p.unopened() {
		if run, ok := p.nextOrdinary(admits); ok {
			return run, true
		}
	}

	p.advance()
	if run, ok, waits := p.nextQueued(admits); ok || waits {
		return run, ok
	}
	if run, ok := p.nextOrdinary(admits); ok {
		return run, true
	}

	p.stalled = true
	if !p.shared.idle() {
		return Run{}, false
	}
	return p.nextRetry(admits, true)
}

// nextQueued returns a run of the sequence, or a probe. waits means that one may follow from a run under way.
func (p *Plan) nextQueued(admits func(*Run) bool) (_ Run, ok, waits bool) {
	for i, x := range p.queue {
		if x.run != nil {
			if admits(x.run) {
				p.queue = slices.Delete(p.queue, i, i+1)
				return *x.run, true, false
			}
			continue
		}

		if probe, ok := p.nextProbe(x.awaits, admits); ok {
			return probe, true, false
		}
		waits = p.shared.running > 0
		if waits && p.repeatable() {
			break
		}
	}
	if len(p.queue) > 0 {
		return Run{}, false, waits
	}

	// Another request of the scope may be waiting for the probes that this one does not need.
	probe, ok := p.nextProbe(Basics, admits)
	if !ok {
		probe, ok = p.nextProbe(Details, admits)
	}
	return probe, ok, false
}

// advance queues the slots that are due. An endless plan has a round for every few ordinary runs. An exploration takes
// one slot at a time, because it may end at any of them.
func (p *Plan) advance() {
	end := p.position
	switch {
	case p.explores() && len(p.queue) == 0:
		end++
	case p.Rounds > 0 && p.Endless && len(p.queue) == 0:
		end = p.sequence.positionOf(max(p.Rounds, RoundsFor(p.Spec.World, p.ordinary)))
	case p.Rounds > 0:
		end = p.sequence.positionOf(p.Rounds)
	}

	for ; p.position < end; p.position++ {
		p.queue = append(p.queue, p.fit(p.sequence.at(p.position))...)
	}
}

// fit returns the runs of a slot, and enters them. If they depend on unknown results, it returns the slot itself.
func (p *Plan) fit(s slot) (all []queued) {
	missing := p.unknown(Basics)
	var runs []Run
	if missing == "" {
		runs = p.sequence.runsAt(s, func(of Topic) Abilities {
			if missing == "" {
				missing = p.unknown(of)
			}
			return p.abilities()
		})
	}
	if missing != "" {
		return []queued{{slot: s, awaits: missing}}
	}

	for _, run := range runs {
		if p.enter(&run, s.round < p.Rounds) {
			all = append(all, queued{run: &run})
		}
	}

	// The probes name what the subject lacks, and a claim that is already broken needs no aimed run.
	for _, expected := range s.scenario.expected {
		if s.fixed && s.round == 0 && !slices.ContainsFunc(runs, func(run Run) bool { return run.series == expected }) {
			p.ledger.Plan(expected, ledger.Plan{Delegated: true})
		}
	}
	return all
}

// enter adds a run to the ledger before it starts. It returns false if another request of the scope has the same run.
func (p *Plan) enter(run *Run, planned bool) bool {
	id := runID{run.series, run.Spec.Seed, run.Spec.Nemesis}
	if p.shared.seen[id] {
		return false
	}

	if planned {
		p.shared.seen[id] = true
		p.ledger.Plan(run.series, ledger.Plan{Planned: 1, Obstacle: p.Limit})
	} else {
		run.Priority = Further
	}
	return true
}

// resume fits the slots whose results have become known.
func (p *Plan) resume() {
	var queue []queued
	for _, x := range p.queue {
		if x.run == nil && p.unknown(x.awaits) == "" {
			queue = append(queue, p.fit(x.slot)...)
		} else {
			queue = append(queue, x)
		}
	}
	p.queue = queue
}

// compares reports whether aimed runs also check claims that are not promised. They then wait for the first ordinary
// runs, which may already break those claims.
func (p *Plan) compares() bool { return p.Stated != nil && !p.AimAtPromises }

// learn notes that a run has ended.
func (p *Plan) learn(run *Run, r *Result) {
	opening := p.compares() && p.ended < len(p.shares)
	for _, a := range r.Uncounted {
		if opening && a.Verdict == checkers.Broken {
			p.refuted = append(p.refuted, a.Claim)
		}
	}

	p.ended++
	p.explainDeclared(p.ledger, run)
	p.noteForRetries(run, r)
	if run.IsProbe() && !p.extendProbe(*run, r) {
		run.Learn(r)
		p.shared.probing[run.topic]--
	}

	if opening || run.IsProbe() {
		for _, other := range p.shared.plans {
			other.resume()
		}
	}
}
