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
			return !c.Excused() && !abortMayExplain(in, c)
		})
	case d.Ending && d.Replicas:
		return !lacksFinalReads(in)
	case d.Ending, d.Models == nil && d.Always == "":
		return in.Account.Aborted.Phase == harness.PhaseSettle // the history is complete
	}
	return true
}

// abortMayExplain reports whether the early end of a run may have caused the exit of a process. A fault that was
// left half done has not marked the exits that it expects.
func abortMayExplain(in Input, c harness.Crash) bool {
	abort := in.Account.Aborted
	if abort.Phase != history.PhaseFaults || in.History == nil {
		return false
	}
	return c.At >= abort.At || slices.ContainsFunc(in.History.Faults, func(f history.Fault) bool {
		halfDone := max(f.End, f.Recovery.At) >= abort.At && !(f.Effect.OK && f.Recovery.OK)
		return halfDone && f.Start <= c.At && mayExpect(in.Account.Traits(&f), f.Nodes, c)
	})
}

// mayExpect reports whether an exit can belong to a fault of some nodes.
func mayExpect(fault harness.Traits, nodes []int, c harness.Crash) bool {
	const onlyDelays = harness.Partitions | harness.ImpairsLinks | harness.Pauses | harness.SlowsDisk |
		harness.SkewsClock | harness.SkewsTimers | harness.LimitsCPU
	if at, _ := harness.LastWords(c.Log); at >= 0 || c.Panicked || fault.Any(onlyDelays) {
		return false
	}
	return fault.Any(harness.AddsNode|harness.RemovesNode|harness.Operates) || slices.Contains(nodes, c.Node)
}

// lacksFinalReads reports whether a run was aborted before its clients had read back the keys.
func lacksFinalReads(in Input) bool {
	return in.Account != nil && in.Account.Aborted != nil && in.FinalReads == nil
}
