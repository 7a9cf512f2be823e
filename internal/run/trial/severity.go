package trial

import (
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// Severity reports whether the faults stayed within what the setting claims to survive. It is nil
// if no node was faulty, or if the setting makes no such claim.
func (o *Outcome) Severity() *results.Severity { return o.report.Verdicts.Severity }

// SeverityOf compares the faults that occurred with what the test claims to survive; see
// [Outcome.Severity].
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

// DemandBeyond turns Held into Unknown if the faults were to exceed what is survivable, and did
// not.
func DemandBeyond(t *results.Test, all []checkers.Result, s *results.Severity) {
	plan := t.Synced().Plan
	faults, err := plan.FaultList()
	if err != nil {
		// A test that is built in Go records the kinds of its faults, which need not be
		// registered. Such a record is valid, and sets no limit.
		return
	}
	if nemesis.LimitOf(faults).Beyond() && (s == nil || s.Survivable) {
		checkers.MarkSurvivable(all)
	}
}
