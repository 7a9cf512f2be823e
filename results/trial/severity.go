package trial

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// Severity tells whether the faults kept within what the setting claims to survive. It is nil
// if no node was faulty, or the setting does not say.
func (o *Outcome) Severity() *results.Severity { return o.report.Verdicts.Severity }

// SeverityOf holds the faults that happened in a run of a schedule against what its test claims
// to survive. See [Outcome.Severity].
func SeverityOf(t *results.Test, schedule []harness.Episode, run *harness.Result) *results.Severity {
	if t.Survives == nil {
		return nil
	}
	faulty := nemesis.MostFaulty(schedule, run)
	if faulty == nil {
		return nil
	}
	return &results.Severity{Survivable: len(faulty) <= *t.Survives, Faulty: faulty}
}

// DemandBeyond lets nothing hold in a run that was to get beyond what is survivable, and did not.
func DemandBeyond(t *results.Test, all []checkers.Result, s *results.Severity) {
	asked, _ := nemesis.Parse(t.Synced().Plan.Nemesis) // what is no list asks for nothing
	if !nemesis.LimitOf(asked).Beyond() || s != nil && !s.Survivable {
		return
	}
	for i := range all {
		if r := &all[i]; r.Verdict == checkers.Held {
			r.Verdict, r.Reason = checkers.Unknown, "the faults were to get beyond what the setting survives, and did not"
		}
	}
}
