package page

import (
	"html"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history/exchange"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestCycleIsToldAndDrawn(t *testing.T) {
	h, err := exchange.ImportFile("../../../harness/history/testdata/forms/elle-completions.json")
	require.NoError(t, err)
	h.Keys[0] = "<x>"
	run := &rundir.Run{History: h}
	found := checkers.Check(run.Input(), []checkers.Claim{checkers.Serializable}, checkers.Budget{}, checkers.JudgeOptions{})
	run.Verdicts = &rundir.Verdicts{Verdict: checkers.Broken, Results: found}
	drawn := func() string {
		var b strings.Builder
		require.NoError(t, Page(&b, run))
		require.NotContains(t, b.String(), "<x>")
		_, graph, _ := strings.Cut(b.String(), `class="picture cycle"`)
		graph, _, _ = strings.Cut(graph, "</svg>")
		return html.UnescapeString(graph)
	}
	graph, cycle := drawn(), found[0].Isolation.Anomalies[0].Cycle
	require.Len(t, cycle, 4)
	require.Equal(t, 4, strings.Count(graph, "<rect"))
	for _, e := range cycle {
		require.Contains(t, graph, ">"+e.Evidence+"<")
		require.Contains(t, story.In(run, 200), "("+string(e.Kind)+"): "+e.Evidence)
	}

	cycle[0].From = len(h.Ops) // as in a damaged file
	require.Empty(t, drawn())
}
