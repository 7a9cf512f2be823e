package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// MostAttempts bounds the runs that are added for one purpose, because it may be impossible to achieve.
const MostAttempts = 4

// Attempts counts the runs that a campaign has added for lack of evidence, by purpose.
type Attempts[K comparable] map[K]int

// Take counts a further run, unless its purpose has had all of its attempts.
func (a Attempts[K]) Take(purpose K) bool {
	if a[purpose] == MostAttempts {
		return false
	}
	a[purpose]++
	return true
}

// EnoughRuns is the sample from which too many undecided runs are no longer attributed to chance.
const EnoughRuns = 12

// retryID identifies the obligations that share their attempts, because the same run serves them.
type retryID struct{ fault, list, claim string }

type retryRun struct {
	Run
	id retryID
}

// nextRetry returns a run that may still let the campaign hold, once no other run of the scope can provide evidence.
func (p *Plan) nextRetry(admits func(*Run) bool) (Run, bool) {
	busy := func(other *Plan) bool { return !other.stalled && other.Left() > 0 }
	if p.ended == 0 || p.shared.running > 0 || slices.ContainsFunc(p.shared.plans, busy) {
		return Run{}, false
	}
	x := p.retry()
	if x == nil || !admits(&x.Run) {
		return Run{}, false
	}
	p.ledger.Plan(x.series, ledger.Plan{Planned: 1})
	p.retries.Take(x.id)
	if x.Entry != nil {
		if x.id == (retryID{}) {
			p.adapted = p.adapted[1:]
		}
		return x.Run, true
	}
	p.Runs++
	return p.seeded(x.Run), true
}

// retry returns a run for a series with too many undecided runs, for an unmet obligation, or for a scenario that did
// not reach its situation. It may return nil.
func (p *Plan) retry() *retryRun {
	if p.Series.Extra {
		return nil
	}
	for _, x := range p.shares {
		switch c := p.ledger.Counts[x.series]; {
		case c.Failed == 0 && tally.Tolerated(c.Undecided, c.Runs):
		case c.Failed == 0 && p.Flexible && tally.Tolerated(c.Undecided, EnoughRuns):
			return &retryRun{Run: Run{Spec: x.Spec, Priority: Needed, series: x.series}}
		default: // The campaign cannot hold.
			return nil
		}
	}
	for _, o := range p.ledger.UnmetIn(p.scope()) {
		for _, x := range p.shares {
			s, ok := Narrow(p.promises(x.Spec), o)
			id := retryID{fault: o.Fault, list: s.Nemesis}
			if !ok || p.retries[id] == MostAttempts {
				continue
			}
			// A node that has crashed under another fault leaves this one untested.
			crashed := p.ledger.Evidence[ledger.Obligation{Scope: o.Scope, Claim: checkers.NoCrash, Fault: o.Fault}].Broken > 0
			if p.ledger.Evidence[o].Masked > 0 || crashed {
				s = onlyFault(s, o.Fault)
			}
			run := x.withFaultsOf(s)
			if p.ledger.Evidence[o].Blocks() {
				run.Priority = Needed
			}
			return &retryRun{run, id}
		}
	}
	if x := p.retryAimedPromise(); x != nil {
		return x
	}
	if len(p.adapted) > 0 && p.shared.waitsInVain < mostWaitsInVain(p.Spec.World) {
		return &retryRun{Run: p.adapted[0]}
	}
	return nil
}

// withFaultsOf returns an ordinary run of the share with the faults of another spec.
func (x *share) withFaultsOf(s experiment.Spec) Run {
	run := Run{Spec: x.Spec, Flags: "--nemesis " + cmp.Or(s.Nemesis, catalogue.NoFault), series: x.series}
	run.Spec.Nemesis = s.Nemesis
	run.Spec.Schedule = s.Schedule
	return run
}

// onlyFault returns a spec in which no other fault can mask the named one.
func onlyFault(s experiment.Spec, name string) experiment.Spec {
	faults, _ := s.FaultList() // the spec has had a run
	return withFaults(s, slices.DeleteFunc(faults, func(f nemesis.Spec) bool { return ledger.FaultName(f) != name }))
}

// adapt queues an aimed run again if it may reach its situation with fewer clients, or with more patience.
func (p *Plan) adapt(run *Run, r *Result) {
	if run.Entry == nil || run.IsProbe() {
		return
	}

	// A server with a bounded pool of workers never serves the connections beyond that bound. Only some drivers
	// avoid that; see harness.Test.ShortConnections.
	starved := r.Status() == tally.Unknown && r.Outcome != nil &&
		slices.Contains(r.Outcome.Result(checkers.Tested).Causes, verdict.IdleClients)
	if fewer, ok := p.withFewerClients(*run); starved && ok {
		p.adapted = append(p.adapted, fewer)
		return
	}

	if !run.Entry.HasSteps() || run.mayStall {
		return
	}
	again, hurried := withPatience(*run)
	switch missed := r.MissedStep != "" && r.Status() == tally.Unknown; {
	case missed && hurried:
		p.adapted = append(p.adapted, again)
	case missed:
		p.shared.waitsInVain++
	case !hurried:
		p.shared.waitsInVain = 0
	}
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
