package planner

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

func TestStoreThatNeverServesIsAbandoned(t *testing.T) {
	// Only the operation of the first run can succeed.
	series := func(first history.Outcome) (waited int, l *ledger.Ledger) {
		p := newSingle(Request{Spec: reference(experiment.Docker, "partition"), Budget: Budget{Runs: 1, Rounds: 1}})
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(_ context.Context, run Run) Result {
			op := history.Op{F: history.Write, Outcome: history.Info}
			if run.Index == 0 {
				op.Outcome = first
			}
			if run.Entry != nil && run.Entry.HasSteps() {
				waited++
			}
			out := &trial.Outcome{Run: &harness.Result{History: &history.History{Ops: []history.Op{op}}}}
			return Result{Run: ledger.Run{Series: run.series}, Outcome: out}
		}, untilFailure)
		return waited, p.Ledger
	}

	waited, l := series(history.Info)
	require.Equal(t, 1, waited)
	require.Contains(t, strings.Join(l.Doubts(), "\n"), "no operation succeeded")
	require.NotContains(t, strings.Join(ledger.Sentences(l.Missing()), "\n"), "lack of time")

	waited, l = series(history.OK)
	require.Greater(t, waited, 1)
	require.Empty(t, l.Gaps)
}
