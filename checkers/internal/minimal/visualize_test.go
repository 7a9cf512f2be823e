package minimal

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/linear"
	"github.com/assay-chaos/assay/checkers/internal/models"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
	"github.com/assay-chaos/assay/internal/domain/optext"
)

func page(t *testing.T, h *history.History, key int32, ops []int, opts VisualizeOptions) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, Visualize(&b, h, key, ops, opts))
	return b.String()
}

func TestVisualizeShowsFaultsAndViolation(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2 w2@3-4 r1@5-6 w9@1-3/1")
	h.Faults = []history.Fault{
		{ID: 7, Kind: "partition", Detail: "0 | 1 2", Start: 2, End: 5, Effect: history.Proof{OK: true, Evidence: "probe 0 to 1 dropped"}},
		{ID: 8, Kind: "kill", Start: 100, End: 200},
	}
	r := linear.CheckModel(h, verdict.ModelRegister, verdict.Options{}, verdict.Budget{})
	require.Equal(t, verdict.Broken, r.Verdict)
	got := page(t, h, r.Key, r.Ops, VisualizeOptions{})
	require.Contains(t, got, "partition 0 | 1 2")
	require.Contains(t, got, "probe 0 to 1 dropped")
	require.Contains(t, got, `"in the violation  "`, "the third lane")
	require.Contains(t, got, "fault 7: partition")
	require.Contains(t, got, "read of 1")
	require.NotContains(t, got, "write of 9", "another key")
	require.NotContains(t, got, ": kill", "another time")
	require.NotContains(t, got, "excerpt")
}

func TestVisualizeOpensAtTheViolationAndNamesProcesses(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2 w2@3-4 r1@5-6")
	h.Ops[0].Process, h.Ops[1].Process, h.Ops[2].Process = 18, 5, 5
	require.Contains(t, page(t, h, 0, []int{0, 1, 2}, VisualizeOptions{}), "focusOn([5,18], 3);\n</script></body>")
}

func TestVisualizeKeepsItsBounds(t *testing.T) {
	// 50 clients: Porcupine does not finish a thousand of their operations.
	h := checktest.Load{Seed: 3, Ops: 100_000, Clients: 50, Info: 0.05}.History()
	checktest.SpoilLate(t, h)
	r := linear.CheckModel(h, verdict.ModelRegister, verdict.Options{}, verdict.Budget{})
	require.Equal(t, verdict.Broken, r.Verdict)
	var got string
	took := cputime.Spent(func() { got = page(t, h, 0, r.Ops, VisualizeOptions{Operations: 60, Time: 300 * time.Millisecond}) })
	require.Less(t, took, 10*time.Second)
	require.Less(t, len(got), 5<<20)
	require.Contains(t, got, "excerpt")
	for _, i := range r.Ops {
		require.Contains(t, got, optext.Noun(h, &h.Ops[i]))
	}
}

func TestExcerptOfRegisterIsAProof(t *testing.T) {
	h := checktest.Load{Seed: 4, Ops: 5_000, Clients: 5, Info: 0.01}.History()
	m := models.RegisterModel(verdict.ModelRegister, false)
	opts := VisualizeOptions{Operations: 40}
	cut := func(ops []int) []models.Step {
		steps, err := models.Prepare(h, checktest.Whole(h), m, opts.Options)
		require.NoError(t, err)
		shown, fromUnknown := excerpt(h, checktest.Whole(h), m, steps, ops, opts)
		require.False(t, fromUnknown)
		require.LessOrEqual(t, len(shown), 80)
		return shown
	}
	for _, at := range []int{100, 2_000, 4_900} {
		out := linear.Decide(m, models.Tighten(cut([]int{at}), opts.Begins()), opts.Options, time.Now().Add(20*time.Second), 0)
		require.Equal(t, verdict.Held, out.Verdict, "an excerpt of a linearizable history (%s)", out.Why)
	}
	checktest.SpoilLate(t, h)
	r := linear.CheckModel(h, verdict.ModelRegister, verdict.Options{}, verdict.Budget{})
	out := linear.Decide(m, models.Tighten(cut(r.Ops), opts.Begins()), opts.Options, time.Now().Add(20*time.Second), 0)
	require.Equal(t, verdict.Broken, out.Verdict, out.Why)
}

// An operation of unknown outcome reaches to the end of the page, so those that
// nobody saw are left out: they would be all there is to see.
func TestVisualizeLeavesOutWhatNobodySaw(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2 w2@3? w3@4? r3@5-6 r1@7-8")
	got := page(t, h, 0, []int{4}, VisualizeOptions{})
	require.False(t, strings.Contains(got, "write of 2"))
	require.True(t, strings.Contains(got, "write of 3 (outcome unknown)"))
	require.True(t, strings.Contains(got, "4 of 5 operations"))
}

func TestVisualizeEscapes(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2 r0@3-4")
	h.Keys = []string{"<script>alert(1)</script>"}
	h.Texts = []string{"<img src=x onerror=alert(1)>", "</script>"}
	h.Faults = []history.Fault{{Kind: "</script><b>", Start: 1, End: 4}}
	got := page(t, h, 0, []int{1}, VisualizeOptions{})
	require.NotContains(t, got, "<img src=x")
	require.NotContains(t, got, "<script>alert")
	require.Equal(t, strings.Count(got, "<script>"), strings.Count(got, "</script>"))
	require.True(t, strings.Contains(got, `\u0026lt;/script`), "the state stands in a tooltip as HTML")
}

func TestVisualizeRefuses(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2")
	var b bytes.Buffer
	require.ErrorContains(t, Visualize(&b, h, 0, []int{5}, VisualizeOptions{}), "no operation 5 among 1")
	require.ErrorContains(t, Visualize(&b, h, 0, nil, VisualizeOptions{Options: verdict.Options{Model: "teapot"}}), `unknown model "teapot"`)
	require.NoError(t, Visualize(&b, h, 3, nil, VisualizeOptions{}), "a key without operations is an empty page")
}
