package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
)

func TestFailedChange(t *testing.T) {
	h := &history.History{Errors: []string{"", "timed out"},
		Ops: []history.Op{{F: history.Write, Outcome: history.Fail, Err: 1}}}
	require.Empty(t, failedChange(h, []*checkers.Result{{Code: "stale-read"}}))
	lines := failedChange(h, []*checkers.Result{{Code: "failed-write-read", Ops: []int{0}}})
	require.Len(t, lines, 1)
	require.Contains(t, lines[0], `definite failure ("timed out")`)
}
