package checkers

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// withdrawIfAborted makes a violation unknown if it may be an effect of the run's early end.
func withdrawIfAborted(in Input, r Result) Result {
	if r.Verdict != Broken || in.Account == nil || in.Account.Aborted == nil || survivesAbort(in, r.Claim) {
		return r
	}
	return Result{Claim: r.Claim, Key: -1, Code: code.Interrupted, Checked: r.Checked,
		Reason: "the run ended before this claim could be decided"}
}

// survivesAbort reports whether a violation in an aborted run is independent of the missing part.
func survivesAbort(in Input, c Claim) bool {
	switch d, _ := Define(c); {
	case c == NoCrash && !d.custom:
		return in.Account.Aborted.Crashed || slices.ContainsFunc(in.Account.Crashes, func(c harness.Crash) bool {
			return !c.Excused() && c.At < disturbedFrom(in)
		})
	case d.Ending && d.Replicas:
		return !lacksFinalReads(in)
	case d.Ending, d.Models == nil && d.Always == "":
		return in.Account.Aborted.Phase == harness.PhaseSettle // the history is complete
	}
	return true
}

// disturbedFrom returns the time from which an abort may explain the exit of a process. A fault that was
// left half done, such as a membership change, has not marked the exits that it expects.
func disturbedFrom(in Input) int64 {
	abort := in.Account.Aborted
	if abort.Phase != history.PhaseFaults || in.History == nil {
		return history.Never
	}
	from := abort.At
	for _, f := range in.History.Faults {
		if in.Account.Traits(&f).Any(harness.Partitions) { // It expects no exit.
			continue
		}
		if max(f.End, f.Recovery.At) >= abort.At && !(f.Effect.OK && f.Recovery.OK) {
			from = min(from, f.Start)
		}
	}
	return from
}

// lacksFinalReads reports whether a run was aborted before its clients had read back the keys.
func lacksFinalReads(in Input) bool {
	return in.Account != nil && in.Account.Aborted != nil && in.FinalReads == nil
}
