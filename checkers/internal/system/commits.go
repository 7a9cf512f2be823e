package system

import (
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
)

// commits stands for the transactions that write, at all nodes together. All transactions are of one kind, so a system
// that can only read serves that kind. One commit anywhere is enough, because a correct replica may refuse writes.
var commits = nodeKind{node: -2, f: history.Transact}

// judgeCommits returns held, unless clients sent writing transactions after healing and none committed within the
// bound. It then completes blank.
func (r recovery) judgeCommits(blank, held verdict.Result) verdict.Result {
	s := &seen{first: history.Never}
	for i := range r.h.Ops {
		o := &r.h.Ops[i]
		if r.start <= o.Call && o.Call <= r.end && r.h.TxnOf(o).Writes() {
			r.note(s, i)
		}
	}
	if s.tries == 0 || s.first <= r.bound {
		return held
	}
	return r.judgeKinds(blank, []nodeKind{commits}, map[nodeKind]*seen{commits: s})
}

// abortedBeforeFaults estimates how often a writing transaction fails in a working system, as under contention.
func (r recovery) abortedBeforeFaults() float64 {
	firstFault := r.start
	for i := range r.h.Faults {
		firstFault = min(firstFault, r.h.Faults[i].Start)
	}
	a := AvailabilityOf(r.h, func(o *history.Op) bool { return o.Return < firstFault && r.h.TxnOf(o).Writes() })
	return float64(a.Fail+a.Info+1) / float64(a.Total()+1) // few calls do not show that none fails
}
