package planner

import (
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// A store may refuse what a probe tries, but it has to reply. The functions in this file find the defects that break no
// claim, because all other requests work. Each returns a value for [ledger.Ending.Defect].

// defectIn applies the rule of a probe. In any other run, a runtime error is a defect even if the server survives it.
func (r *Run) defectIn(out *trial.Outcome) string {
	if r.defect != nil {
		return r.defect(out)
	}
	if !r.IsProbe() && experiment.IsRuntimeError(out.RecoveredPanic) {
		return "a request caused a runtime error in the server: " + out.RecoveredPanic
	}
	return ""
}

// defectOfDeletes ignores a recovered panic, which is one way to close the connection on an unknown request.
func defectOfDeletes(out *trial.Outcome) string {
	if hangsOnlyOn(out.Run, isDelete) {
		return "no delete got a reply in a run without faults; if the store has none, set the driver's delete to none"
	}
	return ""
}

// defectOfWrites is about the writes of some unusual values, which feature names.
func defectOfWrites(out *trial.Outcome, feature string, unusual func(history.Op) bool) string {
	accepted := slices.ContainsFunc(out.Run.History.Ops, func(op history.Op) bool { return unusual(op) && op.Served() })
	switch {
	case !accepted && out.RecoveredPanic != "":
		return panicText(out, feature)
	case hangsOnlyOn(out.Run, unusual):
		return "no write of " + feature + " got a reply in a run without faults"
	case accepted && out.Run.Account.FinalReadsHung && hasUnreadableKey(out.Run):
		return "the store accepted " + feature + " in a run without faults, and the reads of some keys then got no reply"
	}
	return ""
}

func defectOfLargeWrites(out *trial.Outcome) string {
	const feature = "a value of max-value-size"
	switch large := out.Run.Account.LargeWrites; {
	case large.Acknowledged > 0:
	case out.RecoveredPanic != "":
		return panicText(out, feature)
	case large.Unanswered > 0 && !overloaded(out.Run, false):
		timeout := textfmt.Span(out.Run.Account.OpTimeout)
		return "a write of " + feature + " got no reply within " + timeout + " in a run without faults"
	}
	return ""
}

func panicText(out *trial.Outcome, feature string) string {
	return "the server panicked on " + feature + " in a run without faults: " + out.RecoveredPanic
}

// hangsOnlyOn reports whether all of some operations have timed out, while the store kept answering the others.
func hangsOnlyOn(run *harness.Result, tried func(history.Op) bool) bool {
	calls := xslices.Filter(run.History.Ops, tried)
	answered := func(op history.Op) bool { return ledger.Answered(run, op) }
	if len(calls) < ledger.FewestCalls || slices.ContainsFunc(calls, answered) {
		return false
	}
	return slices.ContainsFunc(run.History.Ops, answered) && !overloaded(run, false)
}

// hasUnreadableKey reports whether the final reads of some keys have failed at every node, but not those of all keys.
// Single nodes may refuse reads by design.
func hasUnreadableKey(run *harness.Result) bool {
	readable := map[int]bool{}
	for _, row := range run.FinalReads {
		for key, x := range row {
			readable[key] = readable[key] || !x.Unanswered
		}
	}

	unreadable := 0
	for _, isReadable := range readable {
		if !isReadable {
			unreadable++
		}
	}
	return unreadable > 0 && unreadable < len(readable)
}
