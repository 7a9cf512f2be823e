package hunt

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
)

func TestRunsThatDidNotCountAreCountedByCause(t *testing.T) {
	idle := func(n int, cause verdict.Cause, reason string) []*observation {
		return slices.Repeat([]*observation{{ops: 100, idle: reason, cause: cause}}, n)
	}
	runs := slices.Concat(idle(1, verdict.NoConcurrency, "only 2 overlapped"), idle(3, "", ""),
		idle(1, verdict.UnverifiedFaults, "fault 1 \x1b[2J"), idle(2, verdict.UnverifiedFaults, "fault 7"), idle(1, verdict.NoConcurrency, "only 4 overlapped"))
	want := []Uncounted{
		{Cause: verdict.UnverifiedFaults, Runs: 3, Number: 4, Reason: "fault 1 \x1b[2J"},
		{Cause: verdict.NoConcurrency, Runs: 2, Number: 0, Reason: "only 2 overlapped"},
	}
	whole := reportOf(Search{Block: 2}, runs)
	require.Equal(t, want, whole.Total().Uncounted)
	require.Contains(t, whole.Text(200), "5 runs did not count:\n"+
		"  3: faults were not verified (first in run 5: fault 1 \uFFFD[2J)\n"+
		"  2: too few operations were concurrent (first in run 1: only 2 overlapped)\n")

	var shards []*Report
	for index := range 2 {
		shard := newReport(whole.Question, Shard{Index: index, Of: 2})
		for first := 2 * index; first < len(runs); first += 4 {
			countAll(&hunter{report: shard}, first, runs[first:first+2]...)
		}
		var text strings.Builder
		require.NoError(t, shard.JSON(&text))
		read := new(Report)
		require.NoError(t, json.Unmarshal([]byte(text.String()), read))
		shards = append(shards, read)
	}
	require.Equal(t, want, merged(t, shards[1], shards[0]).Total().Uncounted)
}
