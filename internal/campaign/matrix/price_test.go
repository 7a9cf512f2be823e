package matrix

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// However the reads of a run are divided, the parts add up to the counts of the verdict.
func TestStaleShareAgreesWithVerdict(t *testing.T) {
	verdicts := map[checkers.Verdict]bool{}
	for _, setting := range sut.Subject().Names() {
		s := Base(sut.Subject())
		s.Setting, s.Nemesis, s.Seed, s.Claims = setting, "partition", 1, []checkers.Claim{checkers.FreshReads}
		s.SetDuration(2 * time.Second)
		s.Adjust(experiment.AddNodes)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err, setting)
		h, want := out.Run.History, out.Result(checkers.FreshReads)
		near := func(o *history.Op) bool { return o.Node == 0 && o.Call > int64(time.Second) }
		a, ofA := stale(h, near)
		b, ofB := stale(h, func(o *history.Op) bool { return !near(o) })
		require.Positive(t, min(ofA, ofB), setting)
		require.Equal(t, want.Violations, a+b, setting)
		require.Equal(t, want.Checked, ofA+ofB, setting)
		require.Equal(t, want.Verdict == checkers.Broken, a+b > 0, setting)
		verdicts[want.Verdict] = true
	}
	require.True(t, verdicts[checkers.Held] && verdicts[checkers.Broken])
}

func TestIdleSplitsMeasureNoAvailability(t *testing.T) {
	for _, idle := range []bool{false, true} {
		m := &results.Matrix{Setups: make([]results.Setup, 1)}
		cut := priceRun{situation: splitOff([]int{2}, 3), done: true, idle: idle, served: estimate{value: 1}}
		require.NoError(t, new(Config).enterCosts(m, make([]row, 1), [][]priceRun{{{done: true}, cut}}))
		require.Equal(t, idle, m.Setups[0].Cost.Served == nil)
		require.Equal(t, idle, len(m.Notes) == 1)
	}
}
