package system

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
)

func TestIncompleteLogCanBreakButNotHold(t *testing.T) {
	logs := &harness.LogScan{Lines: []int{5, 0}, Never: []harness.LogMatches{{Pattern: "bad"}}}
	check := func() verdict.Result {
		return CheckNoForbiddenLog(verdict.Input{Account: &harness.Account{Nodes: 1, Members: []int{0}, Logs: logs}}, verdict.Budget{})
	}
	require.Equal(t, verdict.Held, check().Verdict, "a spare that never joined has no log")
	logs.Unread = "cut off"
	require.Equal(t, verdict.Unknown, check().Verdict)
	logs.Never[0].Lines, logs.Never[0].First = 1, &harness.LogLine{At: -2e9, Text: "too bad"}
	require.Equal(t, verdict.Broken, check().Verdict)
	require.Contains(t, check().Reason, "before the load began")
}
