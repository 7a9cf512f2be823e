package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// A retry is a further run for something that lacks evidence:
//
//   - a run that overload has disturbed, or that did not reach the situation of its scenario;
//   - a series with too many undecided runs;
//   - an unmet obligation.
//
// Most retries wait until no other run can provide the evidence. An exploration has no such end, so they are made
// between its runs.

// MostAttempts bounds the retries for one purpose, because it may be impossible to achieve.
const MostAttempts = 4

// EnoughRuns is the sample from which too many undecided runs are no longer attributed to chance.
const EnoughRuns = 12

// A purpose identifies the retries that share their attempts. The zero value has no limit.
type purpose struct{ fault, list, name string }

// retries is what a plan remembers for its retries.
type retries struct {
	repeats  []*Run // of single runs
	attempts map[purpose]int
	underWay map[purpose]bool
	aimed    []Run // the first round, once a retry has needed it
}

func newRetries() retries {
	return retries{attempts: map[purpose]int{}, underWay: map[purpose]bool{}}
}

// nextRetry returns the first retry that is due and that the budget admits.
func (p *Plan) nextRetry(admits func(*Run) bool, idle bool) (Run, bool) {
	for _, run := range p.dueRetries(idle) {
		// If a budget could refuse a needed repetition, other runs of the series would hide the first result.
		if unconditional := run.alone && run.Priority == Needed; !unconditional && !admits(run) {
			continue
		}

		p.retries.repeats = xslices.Without(p.retries.repeats, run)
		if run.alone {
			return *run, true
		}

		p.retries.attempts[run.purpose]++
		p.retries.underWay[run.purpose] = true
		if p.explores() {
			run.Priority = Further
			return *run, true
		}

		p.ledger.Plan(run.series, ledger.Plan{Planned: 1})
		if run.Entry != nil {
			return *run, true
		}
		p.Runs++
		return p.seeded(*run), true
	}
	return Run{}, false
}

// dueRetries returns the retries that could start now, the most important first. idle means that no other run of the
// scope can provide evidence.
func (p *Plan) dueRetries(idle bool) (due []*Run) {
	anyTime := idle || p.explores()
	for _, run := range p.retries.repeats {
		// Running alone stops all others, so that waits unless the verdict or other runs depend on it.
		urgent := run.alone && (run.Priority == Needed || run.Entry == nil || run.IsProbe())
		patient := run.alone || p.shared.waitsInVain < mostWaitsInVain(p.Spec.World)
		if urgent || (anyTime && patient) {
			due = append(due, run)
		}
	}
	if !anyTime || p.ended == 0 || p.Series.Extra {
		return due
	}

	for _, x := range p.shares {
		c := p.ledger.Counts[x.series]
		if c.Failed == 0 && tally.Tolerated(c.Undecided, c.Runs) {
			continue
		}
		if c.Failed == 0 && p.Flexible && tally.Tolerated(c.Undecided, EnoughRuns) {
			return append(due, &Run{Spec: x.Spec, Priority: Needed, series: x.series})
		}
		return xslices.Filter(due, func(run *Run) bool { return run.alone }) // The campaign cannot hold.
	}
	return slices.Concat(p.obligationRetries(), p.promiseRetries(), due)
}

// open reports whether a purpose may have a further retry.
func (r *retries) open(of purpose) bool { return r.attempts[of] < MostAttempts && !r.underWay[of] }

// obligationRetries returns a run for the first unmet obligation that one can serve. Those that block come first.
func (p *Plan) obligationRetries() []*Run {
	for _, o := range p.ledger.UnmetIn(p.scope()) {
		candidates := p.runsFor(o)
		at := slices.IndexFunc(candidates, func(run Run) bool { return p.retries.open(run.purpose) })
		if at < 0 {
			continue
		}

		run := &candidates[at]
		if p.ledger.Evidence[o].Blocks() {
			run.Priority = Needed
		}
		return []*Run{run}
	}
	return nil
}

// runsFor returns the runs that can meet an obligation.
func (p *Plan) runsFor(o ledger.Obligation) (runs []Run) {
	if p.explores() {
		return p.randomRunsFor(o)
	}

	// A node that has crashed under another fault leaves this one untested.
	e := p.ledger.Evidence[o]
	crashed := p.ledger.Evidence[ledger.Obligation{Scope: o.Scope, Claim: checkers.NoCrash, Fault: o.Fault}].Broken > 0
	for _, x := range p.shares {
		s, ok := Narrow(p.promises(x.Spec), o)
		if !ok {
			continue
		}

		id := purpose{fault: o.Fault, list: s.Nemesis}
		if e.Masked > 0 || crashed {
			s = onlyFault(s, o.Fault)
		}
		runs = append(runs, x.withFaultsOf(s))
		runs[len(runs)-1].purpose = id
	}
	if runs != nil || !e.Essential || !e.Blocks() {
		return runs
	}

	// Only aimed runs have this fault, unless the user's choices have ruled them all out.
	id := purpose{fault: o.Fault}
	if runs = p.aimedRunsFor(id, func(run *Run) bool { return run.injects(o.Fault) }); runs == nil {
		runs = []Run{p.shares[0].withOnly(o.Fault)}
		runs[0].purpose = id
	}
	return runs
}

// randomRunsFor is runsFor in an exploration. The run has only that fault, because others may have been the obstacle.
func (p *Plan) randomRunsFor(o ledger.Obligation) []Run {
	q, id := p.sequence, purpose{fault: o.Fault}

	// The opening meets most obligations, so a retry before its end needs a run that has tried in vain.
	e := p.ledger.Evidence[o]
	due := p.ended >= max(len(q.opening), EnoughRuns) || (e.Undecided > 0 && e.Blocks())
	faults := q.Main().faultsNamed(o.Fault)
	if !due || faults == nil || q.namesScenarios() || !p.retries.open(id) {
		return nil
	}

	runs := q.runsAt(p.retrySlot(q.random, id, faults), p.abilities().known)
	if runs == nil {
		p.retries.attempts[id]++
		return nil
	}
	runs[0].purpose = id
	return runs
}

// retrySlot returns a further turn of a scenario, with a seed that no position of the sequence has.
func (p *Plan) retrySlot(x *Scenario, of purpose, due []nemesis.Spec) slot {
	const firstSeed = 1 << 32
	seed := p.Spec.Seed + firstSeed + uint64(p.from+p.started)
	return slot{scenario: x, turn: x.opens + p.retries.attempts[of], seed: seed, due: due}
}

// aimedRunsFor returns one of the suitable runs of the first round, with another seed. They take turns.
func (p *Plan) aimedRunsFor(id purpose, suits func(*Run) bool) []Run {
	if p.retries.aimed == nil {
		p.retries.aimed = p.sequence.Round(0, p.abilities())
	}

	suitable := xslices.Filter(p.retries.aimed, func(run Run) bool { return suits(&run) })
	if suitable == nil {
		return nil
	}

	attempt := p.retries.attempts[id]
	run := suitable[attempt%len(suitable)]
	run.Spec.Seed += uint64(attempt + 1)
	run.purpose = id
	return []Run{run}
}

// promiseRetries returns a run for each promise that only aimed runs can decide, and that has no evidence.
func (p *Plan) promiseRetries() (due []*Run) {
	for _, c := range p.sequence.aimedPromises {
		id := purpose{name: string(c)}
		series := ledger.Part(p.scope(), ledger.Promise, string(c))
		if !p.retries.open(id) || p.ledger.Covers(series) {
			continue
		}

		for _, run := range p.aimedRunsFor(id, func(run *Run) bool { return run.decidesPromise(c) }) {
			if p.ledger.Counts[series].Needed {
				run.Priority = Needed
			}
			due = append(due, &run)
		}
	}
	return due
}

// onlyFault returns a spec in which no other fault can mask the named one.
func onlyFault(s experiment.Spec, name string) experiment.Spec {
	faults, _ := s.FaultList() // the spec has had a run
	return withFaults(s, slices.DeleteFunc(faults, func(f nemesis.Spec) bool { return ledger.FaultName(f) != name }))
}

// repeatAlone queues a run that overload has disturbed.
func (p *Plan) repeatAlone(run Run, r *Result) {
	run.alone = true
	if r.Err != nil || missedBound(r) != "" { // It may be real, so the campaign must not hold without the repetition.
		if run.Priority == Further {
			p.ledger.Plan(run.series, ledger.Plan{Planned: 1})
		}
		run.Priority = Needed
		p.ledger.Plan(run.series, ledger.Plan{Needed: true})
	}
	p.retries.repeats = append(p.retries.repeats, &run)
}

// noteForRetries notes a run that has ended, and queues it again if that may help.
func (p *Plan) noteForRetries(run *Run, r *Result) {
	delete(p.retries.underWay, run.purpose)
	if run.Entry == nil || run.IsProbe() {
		return
	}

	// The verdict depends on a promise once a run has tried to decide it, even in an optional request.
	for _, c := range p.sequence.aimedPromises {
		if run.decides(c) {
			p.ledger.Plan(ledger.Part(p.scope(), ledger.Promise, string(c)), ledger.Plan{Needed: true, Obstacle: r.Reason()})
		}
	}

	if again, ok := p.adapted(*run, r); ok {
		again.alone = false
		again.Priority = Planned
		p.retries.repeats = append(p.retries.repeats, &again)
	}
}

// adapted returns a run that may reach the situation which another has missed.
func (p *Plan) adapted(run Run, r *Result) (_ Run, ok bool) {
	if run.Entry.Chosen() {
		return p.anotherTurn(&run, r)
	}

	// Only the first round is there to reach each situation. The later ones have the scenario again anyway.
	if !run.slot.fixed {
		return Run{}, false
	}
	run.purpose = purpose{}

	// A server with a bounded pool of workers never serves the connections beyond that bound. Only some drivers
	// avoid that; see harness.Test.ShortConnections.
	starved := r.Status() == tally.Unknown && r.Outcome != nil &&
		slices.Contains(r.Outcome.Result(checkers.Tested).Causes, verdict.IdleClients)
	if fewer, ok := p.withFewerClients(run); starved && ok {
		return fewer, true
	}

	if !run.Entry.HasSteps() || run.mayStall {
		return Run{}, false
	}
	again, hurried := withPatience(run)
	missed := r.MissedStep != "" && r.Status() == tally.Unknown
	switch {
	case missed && !hurried:
		p.shared.waitsInVain++
	case !hurried:
		p.shared.waitsInVain = 0
	}
	return again, missed && hurried
}

// anotherTurn returns a further run of a scenario that the user has written, if the last one did not count.
func (p *Plan) anotherTurn(run *Run, r *Result) (_ Run, ok bool) {
	id := purpose{name: run.Entry.Name}
	counted := run.Reached(&r.Run) && r.Untested == ""
	if counted || p.sequence.namesScenarios() || !p.retries.open(id) {
		return Run{}, false
	}

	again, err := p.sequence.draw(p.retrySlot(run.slot.scenario, id, nil), p.abilities().known)
	again.slot = run.slot
	again.purpose = id
	return again, err == nil
}

// withFewerClients halves the clients of a run, unless it has no more than the request or one for each node.
func (r *Request) withFewerClients(run Run) (_ Run, ok bool) {
	had := run.Spec.Clients
	run.Spec.Clients = max(had/2, r.Spec.Clients, run.Spec.Nodes)
	run.Flags = strings.Replace(run.Flags, fmt.Sprint("--clients ", had), fmt.Sprint("--clients ", run.Spec.Clients), 1)
	return run, run.Spec.Clients < had
}

// mostWaitsInVain is how many patient runs in a row must fail before a store is taken to lack a failover.
func mostWaitsInVain(world string) int {
	if experiment.Simulated(world) {
		return 4
	}
	return 1
}
