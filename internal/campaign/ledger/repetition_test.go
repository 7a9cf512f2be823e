package ledger

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/failure"
)

func repetitionStatus(r Run, failed failure.Activity) int {
	r = r.AsRepetition(failed, checkers.Linearizable)
	return r.Status()
}

func TestSmallRunMustDoAsMuchAsTheFailure(t *testing.T) {
	failed := failure.Activity{Small: true, Served: 10, Faults: 1, Succeeded: []string{"read", "write"}, Recovered: true}
	run := Classify(Ending{Results: []checkers.Result{
		{Claim: checkers.Tested, Reason: "too few operations"},
		{Claim: checkers.Linearizable, Code: checkers.Untested},
	}})
	run.Activity = failed
	require.Equal(t, tally.Held, repetitionStatus(run, failed))
	require.Equal(t, tally.Unknown, repetitionStatus(run, failure.Activity{}))
	for name, change := range map[string]func(*Run){
		"incomplete":     func(r *Run) { r.Activity.Small = false },
		"few operations": func(r *Run) { r.Activity.Served = 4 },
		"no fault":       func(r *Run) { r.Activity.Faults = 0 },
		"no write":       func(r *Run) { r.Activity.Succeeded = []string{"read"} },
		"no recovery":    func(r *Run) { r.Activity.Recovered = false },
		"not checked":    func(r *Run) { r.unviolated = nil },
	} {
		weaker := run
		change(&weaker)
		require.Equal(t, tally.Unknown, repetitionStatus(weaker, failed), name)
	}
}

func TestNodeThatIsNeverReadyIsNoPass(t *testing.T) {
	e := Ending{Recorded: &harness.Result{Account: new(harness.Account)}, Results: []checkers.Result{
		{Claim: checkers.Tested, Verdict: checkers.Held}, {Claim: checkers.Linearizable, Verdict: checkers.Held},
	}}
	require.Equal(t, tally.Held, repetitionStatus(Classify(e), failure.Activity{}))
	e.Recorded.Account.Rejoins = []harness.Rejoin{{Node: 1, To: history.Never, Error: "was not ready"}}
	run := Classify(e)
	require.Equal(t, tally.Unknown, repetitionStatus(run, failure.Activity{}))
	require.Equal(t, "the restarted node 1 was not ready", run.AsRepetition(failure.Activity{}).Untested)
	require.Equal(t, tally.Held, repetitionStatus(run, run.Activity), "the failing run had such a node too")
}
