package planner

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Plan has the runs of a request that have not started.
type Plan struct {
	Request
	ledger *ledger.Ledger
	shared *scopeState

	shares    []*share
	queue     []Run // probes, and then aimed runs
	adapted   []Run // aimed runs that did not suit the store, in a form that may
	disturbed []Run // see overlap.go
	retries   Attempts[retryID]
	refuted   []checkers.Claim // unpromised claims that the opening runs broke

	aimedPromises []aimedPromise

	started, ended   int
	ordinary, rounds int  // that were started, and queued
	stalled          bool // the budget has admitted none of its remaining runs
}

// share is one fault list of the ordinary runs. The lists share the runs in proportion to the obligations that they
// serve, and each gets at least one.
type share struct {
	Run
	obligations, runs int
}

// runID identifies a probe or an aimed run, which several requests of a scope may have.
type runID struct {
	series ledger.Series
	seed   uint64
	faults string
}

func newPlan(l *ledger.Ledger, r Request, shared *scopeState) *Plan {
	p := &Plan{Request: r, ledger: l, shared: shared, retries: Attempts[retryID]{}}
	if r.Dropped == nil {
		p.Dropped = (*Result).Discard
	}
	p.enterShares()
	p.Runs = len(p.shares)
	p.AddRuns(r.Runs - p.Runs)
	if r.Rounds > 0 {
		p.enqueue(p.Probes(l, &shared.can), 0)
		for _, probe := range p.queue {
			if p.blocksRounds(&probe) {
				shared.probing++
			}
		}

		// The final specs depend on the probes, and the runs for unpromised claims on the ordinary runs.
		r.AimAtPromises = true
		aimed := r.Aim(l, 0, Abilities{})
		r.Expect(l, aimed)
		if !r.Series.Extra {
			p.requireAimed(aimed)
		}
	}
	return p
}

// enterShares enters the obligations, and the first ordinary run with each fault list.
func (p *Plan) enterShares() {
	need := ledger.Required
	if p.DefaultFaults != "" || p.Optional {
		need = ledger.Default
	}

	var own ledger.Ledger
	if !p.Series.Extra {
		Require(&own, p.scope(), p.promises(p.Spec), need)
	}
	p.ledger.Merge(&own)
	unmet := p.addShare(p.ordinaryRun(p.Spec), own.Unmet())

	for _, other := range p.shared.plans {
		unmet = Unserved(other.promises(other.Spec), unmet)
	}
	for _, s := range Cover(p.promises(p.Spec), unmet) {
		s.Claims = p.Spec.Claims
		s.Promised = p.Spec.Promised
		if run := p.ordinaryRun(s); p.SeriesName == nil || run.series != p.shares[0].series {
			unmet = p.addShare(run, unmet)
		}
	}
}

// addShare adds a fault list, and returns the obligations that it does not serve.
func (p *Plan) addShare(first Run, unmet []ledger.Obligation) []ledger.Obligation {
	left := Unserved(p.promises(first.Spec), unmet)
	p.shares = append(p.shares, &share{Run: first, obligations: len(unmet) - len(left)})
	p.ledger.Plan(first.series, ledger.Plan{Planned: 1, Needed: first.Priority == Needed})
	return left
}

func (p *Plan) ordinaryRun(s experiment.Spec) Run {
	if !p.pins("deletes") {
		s = WithDeletesFor(s, countedClaims(new(p.promises(s))))
	}

	// A store may refuse an action while a peer is down. The aimed runs perform each one without other faults.
	s.OptionalActions = p.DefaultFaults != "" && strings.Contains(s.Nemesis, harness.ActionKind)

	run := Run{Spec: s, Priority: Needed, series: p.Series}
	run.series.Scope = p.scope()
	if p.Optional {
		run.Priority = Planned
	}
	if p.SeriesName != nil {
		run.series.Name = p.SeriesName(&s)
	}
	return run
}

// AddRuns plans further ordinary runs.
func (p *Plan) AddRuns(n int) {
	if n > 0 {
		p.Runs += n
		p.ledger.Plan(p.shares[0].series, ledger.Plan{Planned: n, Obstacle: p.Limit})
	}
}

// Left estimates how many planned runs have not ended. It is 0 only if there is none.
func (p *Plan) Left() int {
	unknown := max(0, p.Rounds-p.rounds) * len(catalogue.FirstRound(p.Spec.World)) / 2
	return p.started - p.ended + max(0, p.Runs-p.ordinary) + len(p.queue) + unknown
}

// enqueue adds the runs that no other plan of the scope has, and enters them.
func (p *Plan) enqueue(runs []Run, round int) {
	for _, run := range runs {
		id := runID{run.series, run.Spec.Seed, run.Spec.Nemesis}
		switch {
		case p.shared.seen[id]:
			continue
		case round >= p.Rounds:
			run.Priority = Further
		default:
			p.shared.seen[id] = true
			p.ledger.Plan(run.series, ledger.Plan{Planned: 1, Obstacle: p.Limit})
		}
		run.round = round
		p.queue = append(p.queue, run)
	}
	p.sortQueue()
}

// opening reports whether an aimed run has to wait for the first ordinary runs. They show whether the subject can
// start, which in real time the pool awaits, and which unpromised claims need no aimed run.
func (p *Plan) opening() bool {
	if p.inRealTime() && !p.compares() {
		return p.unopened()
	}
	return p.ended < len(p.shares)
}

// unopened reports whether some fault list has not had its first run started.
func (p *Plan) unopened() bool { return p.ordinary < len(p.shares) }

// compares reports whether aimed runs also check claims that are not promised.
func (p *Plan) compares() bool { return p.Stated != nil && !p.AimAtPromises }

// addRounds queues the rounds of the catalogue that are due, once the runs on which they depend have ended.
func (p *Plan) addRounds() {
	if p.Rounds == 0 || (p.opening() && !p.aimsFirst()) || p.shared.probing > 0 {
		return
	}
	due := p.Rounds
	if p.Endless && len(p.queue) == 0 {
		due = max(due, RoundsFor(p.Spec.World, p.ordinary))
	}
	can := p.shared.can
	can.refuted = p.refuted
	for ; p.rounds < due; p.rounds++ {
		runs := p.Aim(p.ledger, p.rounds, can)
		p.enqueue(runs, p.rounds)
		if p.rounds == 0 && p.refuted != nil {
			p.excuseAllBut(runs)
		}
	}
}

// excuseAllBut withdraws the expected aimed runs that are left out because ordinary runs have broken their claims.
func (p *Plan) excuseAllBut(runs []Run) {
	for _, expected := range p.Aim(new(ledger.Ledger), 0, p.shared.can) {
		if !slices.ContainsFunc(runs, func(run Run) bool { return run.series == expected.series }) {
			p.ledger.Plan(expected.series, ledger.Plan{Delegated: true})
		}
	}
}

// learn notes that a run has ended.
func (p *Plan) learn(run *Run, r *Result) {
	for _, a := range r.Uncounted {
		if p.opening() && a.Verdict == checkers.Broken {
			p.refuted = append(p.refuted, a.Claim)
		}
	}
	p.ended++
	p.shared.running--
	p.adapt(run, r)
	p.noteAttempt(run, r)
	if run.IsProbe() {
		run.Learn(r)
	}
	if p.blocksRounds(run) {
		p.shared.probing--
	}

	for _, other := range p.shared.plans {
		if run.IsProbe() && !p.blocksRounds(run) {
			other.addProbedRuns()
		}
		other.addRounds()
	}
}

// next returns the first run that can start and that the budget admits.
func (p *Plan) next(admits func(*Run) bool) (Run, bool) {
	p.stalled = false
	if run, ok := p.nextDisturbed(admits); ok {
		return run, true
	}
	if p.inRealTime() {
		p.addRounds()
	}

	for i := 0; i < len(p.queue) && (!p.opening() || p.precedesOpening(&p.queue[i])); i++ {
		if run := p.queue[i]; admits(&run) {
			p.queue = slices.Delete(p.queue, i, i+1)
			p.expect(&run)
			return run, true
		}
	}
	aimedRunsFollow := (!p.unopened() || p.aimsFirst()) && p.rounds < p.Rounds
	if aimedRunsFollow && p.shared.running > 0 {
		return Run{}, false
	}
	if run, ok := p.nextOrdinary(admits); ok {
		return run, true
	}
	p.stalled = true
	return p.nextRetry(admits)
}

func (p *Plan) nextOrdinary(admits func(*Run) bool) (Run, bool) {
	behind := slices.MinFunc(p.shares, func(a, b *share) int { return a.runs*b.obligations - b.runs*a.obligations })
	if p.unopened() {
		behind = p.shares[p.ordinary]
	}
	run := behind.Run
	switch {
	case behind.runs == 0:
	case p.ordinary < p.Runs:
		run.Priority = Planned
	case p.Endless:
		run.Priority = Further
	default:
		return run, false
	}
	if !admits(&run) {
		return run, false
	}
	behind.runs++
	p.expect(&run)
	return p.seeded(run), true
}

func (p *Plan) seeded(run Run) Run {
	run.Spec.Seed = p.Spec.Seed + uint64(p.ordinary)
	p.ordinary++
	return run
}

// expect enters a further run. It also enters the claims of an aimed run under the kinds of fault that it adds, so
// that reports show their evidence, or name the lack of it.
func (p *Plan) expect(run *Run) {
	if run.Priority == Further {
		p.ledger.Plan(run.series, ledger.Plan{Planned: 1})
	}
	if !p.AnyFault || run.Entry == nil || p.compares() {
		return
	}
	faults, _ := run.Spec.FaultList() // the run is valid
	for _, f := range faults {
		if _, added := related[f.Kind]; !added {
			continue
		}
		for _, c := range countedClaims(&run.Spec) {
			p.ledger.Require(ledger.Obligation{Scope: p.scope(), Claim: c, Fault: f.Kind}, ledger.Incidental)
		}
	}
}
