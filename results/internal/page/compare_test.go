package page

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestCompareRuns(t *testing.T) {
	a, b := sample.Run(sample.Broken), sample.Run(sample.Broken)
	a.Path, b.Path = "one", "two<b>\x1b[2J"
	b.Test.Seed++
	b.Verdicts.Results = append([]checkers.Result(nil), b.Verdicts.Results...)
	for i := range b.Verdicts.Results {
		b.Verdicts.Results[i].Verdict = checkers.Held
	}
	c, err := CompareRuns(a, b)
	require.NoError(t, err)
	var text, page bytes.Buffer
	require.NoError(t, c.Text(&text, 80))
	require.Contains(t, text.String(), "≠ linearizable")
	require.Regexp(t, `seed +\d+ +\d+`, text.String())
	require.NotContains(t, text.String(), "setting ", "it is the same")
	require.NotContains(t, text.String(), "\x1b")
	require.True(t, strings.HasSuffix(text.String(), "\n"))
	require.NoError(t, c.HTML(&page))
	require.NotContains(t, page.String(), "two<b>")
	require.Contains(t, page.String(), `<td><span class="no">≠`)

	same, err := CompareRuns(a, a)
	require.NoError(t, err)
	for _, p := range same.Parts {
		for _, r := range p.Rows {
			require.False(t, r.Changed, r.Cells)
		}
	}
	b.Verdicts = nil
	_, err = CompareRuns(a, b)
	require.ErrorContains(t, err, "was not checked")
}

// What only one of two runs has is a difference too, and so are other faults where the
// same were asked for, and a run that failed.
func TestCompareRunsLeavesNothingOut(t *testing.T) {
	differs := func(change func(*rundir.Run)) string {
		a, b := sample.Run(sample.Broken), sample.Run(sample.Broken)
		b.Verdicts = &rundir.Verdicts{Results: b.Verdicts.Results, Phases: b.Verdicts.Phases}
		change(b)
		c, err := CompareRuns(a, b)
		require.NoError(t, err)
		var text bytes.Buffer
		require.NoError(t, c.Text(&text, 80))
		return text.String()
	}
	require.Contains(t, differs(func(*rundir.Run) {}), "nothing")
	require.Regexp(t, `maximum operations +7\n`, differs(func(r *rundir.Run) { r.Test.MaxOps = 7 }))
	require.Regexp(t, `schedule +\d+ faults? +9 faults`, differs(func(r *rundir.Run) { r.Test.Schedule = []byte("[1,2,3,4,5,6,7,8,9]") }))
	require.Regexp(t, `≠ \(the run itself\) +ended +failed`, differs(func(r *rundir.Run) { r.Verdicts.Error = "no space" }))
}

func TestCompareRunsMarksAFallInAvailability(t *testing.T) {
	require.True(t, compareAvailability(950, 1000, 550, 1000).Changed)
	require.False(t, compareAvailability(9500, 10_000, 8500, 10_000).Changed, "other faults explain it")
	require.False(t, compareAvailability(5, 5, 3, 5).Changed, "too few operations")
}
