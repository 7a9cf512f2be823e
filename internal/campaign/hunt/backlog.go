package hunt

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
)

// A backlog plans runs for the obligations and the required scenarios that other runs have left without evidence.
type backlog struct {
	duties    duties
	evidence  ledger.Ledger
	scenarios map[string]ScenarioRuns
	planned   planner.Attempts[pairing]
	underWay  map[pairing]bool
	retried   planner.Attempts[string] // by scenario
}

// A pairing is a workload under a fault. One of its runs usually meets all of its obligations.
type pairing struct {
	swarm *swarm
	fault string
}

// A task is an obligation that a run is planned for.
type task struct {
	pairing
	claim checkers.Claim
}

func newBacklog(all duties) *backlog {
	b := &backlog{
		duties: all, scenarios: map[string]ScenarioRuns{}, underWay: map[pairing]bool{},
		planned: planner.Attempts[pairing]{}, retried: planner.Attempts[string]{},
	}
	for o, d := range all {
		b.evidence.Require(o, d.need)
	}
	return b
}

func (b *backlog) add(o *observation) {
	b.evidence.Add(o.run)
	if f := o.from.drew; f != nil {
		b.scenarios[f.Name] = b.scenarios[f.Name].plus(o.scenarioRuns())
	}
	for _, t := range o.from.serves {
		delete(b.underWay, t.pairing)
	}
}

// serve returns a lead for those of some obligations that have had the fewest runs, if any can have another.
// Faults share their first run. A later one has a single fault, because the others may have been the obstacle.
func (b *backlog) serve(unmet []ledger.Obligation) (from lead, ok bool) {
	for earlier := 0; earlier < planner.MostAttempts && from.serves == nil; earlier++ {
		for _, o := range unmet {
			d := b.duties[o]
			if d.faults == nil {
				continue
			}
			t := task{pairing{d.swarms[0], o.Fault}, o.Claim}
			fits := from.serves == nil ||
				(earlier == 0 && len(from.serves) < faultsPerTurn && from.serves[0].swarm == t.swarm)
			if fits && b.planned[t.pairing] == earlier && !b.underWay[t.pairing] {
				b.planned.Take(t.pairing)
				b.underWay[t.pairing] = true
				from.serves = append(from.serves, t)
				from.due = append(from.due, d.faults[earlier%len(d.faults)])
			}
		}
	}
	return from, from.serves != nil
}

// retry returns one of some scenarios whose runs have ended without counting, or "".
func (b *backlog) retry(required []string) string {
	for _, name := range required {
		n := b.scenarios[name]
		ended := n.Runs > b.retried[name]
		if ended && n.Counted == 0 && !n.inapplicable() && b.retried.Take(name) {
			return name
		}
	}
	return ""
}
