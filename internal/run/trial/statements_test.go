package trial

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results"
)

func TestFullSpoolKeepsEarlierStatementsAndSaysSo(t *testing.T) {
	s := spool{dir: t.TempDir(), limit: 10}
	defer s.close()
	for op := range 3 {
		s.add(harness.Transcript{Op: op, Statements: []harness.Statement{{Text: "BEGIN"}}})
	}
	found := s.of(&results.Run{
		History:  &history.History{Ops: make([]history.Op, 3)},
		Verdicts: &results.Verdicts{Results: []checkers.Result{{Verdict: checkers.Broken, Minimal: []int{1, 2}}}},
	})
	require.Len(t, found.Ops, 1)
	require.Equal(t, "BEGIN", found.Ops[1].Statements[0].Text)
	require.Contains(t, found.Incomplete, "the run sent more than")
}
