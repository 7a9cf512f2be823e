package hunt

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// A backlog plans runs for the obligations that other runs have left unmet.
type backlog struct {
	duties   duties
	evidence ledger.Ledger
	planned  map[pairing]int
	underWay map[pairing]bool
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

// mostServings bounds the runs for a pairing, because its obligations may be impossible to meet.
const mostServings = 3

func newBacklog(all duties) *backlog {
	b := &backlog{duties: all, planned: map[pairing]int{}, underWay: map[pairing]bool{}}
	for o, d := range all {
		b.evidence.Require(o, d.need)
	}
	return b
}

func (b *backlog) add(o *observation) {
	b.evidence.Add(o.run)
	for _, t := range o.from.serves {
		delete(b.underWay, t.pairing)
	}
}

// serve returns a lead for those of some obligations that have had the fewest runs, if any can have another.
// Faults share their first run. A later one has a single fault, because the others may have been the obstacle.
func (b *backlog) serve(unmet []ledger.Obligation) (from lead, ok bool) {
	for earlier := 0; earlier < mostServings && from.serves == nil; earlier++ {
		for _, o := range unmet {
			d := b.duties[o]
			if d.faults == nil {
				continue
			}
			t := task{pairing{d.swarms[0], o.Fault}, o.Claim}
			fits := from.serves == nil ||
				(earlier == 0 && len(from.serves) < faultsPerTurn && from.serves[0].swarm == t.swarm)
			if fits && b.planned[t.pairing] == earlier && !b.underWay[t.pairing] {
				b.planned[t.pairing]++
				b.underWay[t.pairing] = true
				from.serves = append(from.serves, t)
				from.due = append(from.due, d.faults[earlier%len(d.faults)])
			}
		}
	}
	return from, from.serves != nil
}
