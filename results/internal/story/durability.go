package story

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/results/rundir"
)

// syncsUntested qualifies a run that kept its writes through kills alone, which a store that never syncs does too.
func syncsUntested(run *rundir.Run) []string {
	if run.History == nil || run.Verdicts == nil || run.Verdicts.Verdict != checkers.Held {
		return nil
	}
	var traits harness.Traits
	for i := range run.History.Faults {
		traits |= run.Account.Traits(&run.History.Faults[i])
	}
	killsOnly := traits.Any(harness.Kills) && !traits.Any(harness.LosesUnsynced)
	forbidsLoss := func(r checkers.Result) bool { return checkers.NeedsDurability(r.Claim) }
	if !killsOnly || !slices.ContainsFunc(deciding(run.Verdicts), forbidsLoss) {
		return nil
	}
	return []string{"Not tested: power loss. A kill keeps the page cache, so it cannot find a missing fsync."}
}
