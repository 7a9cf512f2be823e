package system

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// A node serves a client after a fault of an unknown kind, and ends on damaged files much later.
// Only damage that shows late excuses that.
func TestRecordedTraitsDecideWhetherACrashIsExcused(t *testing.T) {
	for traits, want := range map[harness.Traits]verdict.Verdict{harness.Corrupts: verdict.Held, harness.Restarts: verdict.Unknown} {
		in := verdict.Input{
			History: &history.History{
				Faults: []history.Fault{{Kind: "scribble", Nodes: []int{0}, Start: 1, End: 2}},
				Ops:    []history.Op{{F: history.Write, Outcome: history.OK, Call: 3, Return: 4}},
			},
			Account: &harness.Account{
				Nodes:   1,
				Planned: []harness.PlannedFault{{ID: new(0), Kind: "scribble", Traits: traits}},
				Crashes: []harness.Crash{{At: int64(time.Hour), Damaged: true}},
			},
		}
		require.Equal(t, want, CheckNoCrash(in, verdict.Budget{}).Verdict, "%s", traits)
	}
}
