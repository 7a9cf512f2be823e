package system

import (
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// excusesAbort selects the faults after which a process may abort, although it must not have a segmentation fault.
const excusesAbort = harness.FailsDisk | harness.IgnoresSyncs | harness.LimitsDescriptors |
	harness.Corrupts | harness.Zeroes | harness.Truncates | harness.RollsBack

// abortAdvice tells how to distinguish an abort from a segmentation fault, if the verdict on one of the crashes may
// depend on that. Otherwise it returns "".
func abortAdvice(in verdict.Input, crashes []harness.Crash) string {
	inDoubt := func(c harness.Crash) bool {
		return c.MayBeAbort && (c.Outage || (!c.Excused() && mayAbort(in, c)))
	}
	if !slices.ContainsFunc(crashes, inDoubt) {
		return ""
	}

	return " (the first process of a container ends with SIGSEGV both when it aborts and when it has a segmentation fault; " +
		`to distinguish them, add tini to the image and begin the command with "tini --")`
}

// mayAbort reports whether an earlier fault of a crashed node could excuse an abort.
func mayAbort(in verdict.Input, c harness.Crash) bool {
	return in.History != nil && slices.ContainsFunc(in.History.Faults, func(f history.Fault) bool {
		return f.Start <= c.At && slices.Contains(f.Nodes, c.Node) && in.Account.Traits(&f).Any(excusesAbort)
	})
}
