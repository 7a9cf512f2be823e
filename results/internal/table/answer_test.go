package table

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/domain/quorum"
)

// cellsBySign are the cells of the signs that tables print.
var cellsBySign = map[string]Cell{
	"✓":  {Expected: Holds, Runs: 4},
	"○":  {Expected: Breaks, Runs: 4},
	"✗":  {Expected: Breaks, Runs: 4, Broken: 1},
	"✗!": {Expected: Holds, Runs: 4, Broken: 1},
	"?":  {Expected: Holds, Runs: 4, Unknown: 4},
	"?!": {Expected: Breaks, Runs: 4, Enough: 4},
	"E":  {Expected: Holds, Runs: 3, Failed: 1},
	"-":  {},
}

// matrixOf returns a matrix of one claim. Each string of signs is a row, with N = 3 and growing quorums.
func matrixOf(claim, mixes string, rows ...string) *Matrix {
	sizes := []quorum.Sizes{{N: 3, R: 1, W: 1}, {N: 3, R: 2, W: 2}, {N: 3, R: 3, W: 3}}
	m := &Matrix{Subject: "kv", Columns: strings.Fields(mixes)}
	for i, signs := range rows {
		row := Row{Group: claim, Name: sizes[i].Label("lww")}
		for _, sign := range strings.Fields(signs) {
			row.Cells = append(row.Cells, cellsBySign[sign])
		}
		m.Rows = append(m.Rows, row)
		m.Setups = append(m.Setups, Setup{Row: row.Name, Setting: "lww", Sizes: sizes[i]})
	}
	return m
}

func textOf(t *testing.T, m *Matrix) string {
	var b strings.Builder
	require.NoError(t, m.Table(&b, TableOptions{Width: 300}))
	return b.String()
}

func TestAnswer(t *testing.T) {
	const stale, mixes = "no-stale-read", "none partition clock"
	for _, c := range []struct {
		m    *Matrix
		want string
	}{
		{matrixOf(stale, "partition", "✗", "✓", "✓"), "3/2/2 and 3/3/3 never read stale values."},
		{matrixOf(stale, "partition", "✗", "✗"), "Both read stale values."},
		{matrixOf("converges", "partition", "✓", "✓", "✓"), "All three converged."},
		{matrixOf("linearizable", "partition", "✗", "✗", "✗"), "None of the three is linearizable."},
		{matrixOf("my-claim", "partition", "✓", "✗"), "3/1/1 kept my-claim."},
		{matrixOf("my-claim", mixes, "✓ ✓ ✗"), "It broke my-claim under clock faults."},
		{matrixOf(stale, mixes, "✓ ✓ ✓"), "It never read stale values."},
		{matrixOf(stale, mixes, "✓ ✗ ✓", "✓ ✓ ✗"), "Both read stale values."},

		{matrixOf(stale, mixes, "✓ ✓ ✓", "✓ ✗! ?"),
			"3/2/2 read stale values under partitions, despite a promise. | 3/1/1 never read stale values."},
		{matrixOf("linearizable", "partition", "✗", "✗", "✗!"),
			"3/3/3 broke linearizability, despite a promise. | 3/1/1 and 3/2/2 broke linearizability."},

		{matrixOf(stale, mixes, "✓ ? ✓"), "It left no-stale-read undecided under partitions."},
		{matrixOf(stale, mixes, "✓ ✓ E"), "It left no-stale-read undecided under clock faults."},
		{matrixOf(stale, "partition", "?!"), "It left no-stale-read undecided."},
		{matrixOf(stale, mixes, "✓ ? ✗"), "It read stale values under clock faults."},
		{matrixOf("linearizable", "partition", "✗", "✗", "?"),
			"3/1/1 and 3/2/2 broke linearizability. 3/3/3 left linearizable undecided."},

		{matrixOf(stale, mixes, "○ ○ ○"), "It made no promise of no-stale-read, but no run broke it."},
		{matrixOf(stale, mixes, "✓ ✓ ○"), "It never read stale values wherever that was promised and tested."},
		{matrixOf(stale, mixes, "✓ - ✓"), "It never read stale values wherever that was promised and tested."},
		{matrixOf(stale, mixes, "✓ ✓ ✓", "- - -"), "3/1/1 never read stale values."},
		{matrixOf(stale, mixes, "- - -"), ""},
	} {
		require.Equal(t, c.want, strings.Join(c.m.answer(), " | "))
	}
}

func TestAnswerTrustsTheLedgerOverAHeldCell(t *testing.T) {
	m := matrixOf("no-stale-read", "none partition", "✓ ✓")
	m.Ledger = new(ledger.Ledger)
	scope := ledger.Scope{Setting: m.Rows[0].Name}

	m.Ledger.Require(ledger.Obligation{Scope: scope, Claim: "no-stale-read", Fault: "partition"}, ledger.Required)
	require.Equal(t, []string{"It left no-stale-read undecided under partitions."}, m.answer())

	inCostRun := ledger.KeyOf(scope.Setting, failure.Kind{Claim: "no-stale-read"})
	m.Ledger.Failures = ledger.Table[ledger.Key, ledger.Failure]{inCostRun: {Runs: 1}}
	require.Equal(t, []string{"It read stale values, despite a promise."}, m.answer())
}

func TestAnswerAndLessonsOfTheReferenceMatrix(t *testing.T) {
	m := readMatrix(t, "../../reference/"+savedJSON)
	require.Equal(t, []string{
		"abd and caspaxos stayed linearizable.",
		"read-one-write-all, causal-siblings, majority-query-tag, abd and caspaxos never read stale values.",
		"read-one-write-all, causal-siblings, majority-query-tag, abd and caspaxos never lost a write.",
		"All but read-repair-only and caspaxos converged.",
		"read-repair-only and one-one stayed available.",
		"All 24 rows recovered.",
	}, m.answer())
	require.Contains(t, m.lessons(), "abd-nofsync lost writes only under power losses.")
}

func TestLessons(t *testing.T) {
	const stale, mixes = "no-stale-read", "none partition clock"
	priced := func(m *Matrix, served ...float64) *Matrix {
		for i, share := range served {
			m.Setups[i].Cost = costOf(1, 1, share)
		}
		return m
	}
	for _, c := range []struct {
		m    *Matrix
		want string
	}{
		{matrixOf(stale, mixes, "✗ ✗ ✗", "✓ ✓ ✗"),
			"R+W>N is not enough: 3/2/2 read stale values despite it. | 3/2/2 read stale values only under clock faults."},
		{matrixOf(stale, mixes, "✓ ? ✗", "✓ ✓ ✓"), ""}, // Partitions may break it too.
		{matrixOf(stale, mixes, "✓ ○ ✗", "✓ ✓ ✓"), ""},
		{matrixOf(stale, mixes, "✗ ✗ ✗", "✓ ✓ ✗!"), ""}, // A bug says nothing about quorums.
		{priced(matrixOf(stale, "partition", "✗", "✓"), 1, 0.67),
			"In partitions, rows that never read stale values served at most 67% of requests, others up to 100%."},
		{priced(matrixOf(stale, "partition", "✗", "✓"), 0.68, 0.67), ""},
		{priced(matrixOf(stale, "partition", "✗", "?"), 1, 0.67), ""},
	} {
		require.Equal(t, c.want, strings.Join(c.m.lessons(), " | "))
	}
}

func TestEveryFormatBeginsWithTheAnswer(t *testing.T) {
	m := matrixOf("no-stale-read", "partition", "✗", "✓")
	for want, write := range map[string]func(io.Writer) error{
		`^kv under partitions:\n  3/2/2 never read stale values\.\n`:      func(w io.Writer) error { return m.Table(w, TableOptions{}) },
		`^### kv under partitions\n\n- 3/2/2 never read stale values\.\n`: m.Markdown,
		`<h1>kv under partitions</h1>(</div>|\s)*<ul class="said"><li>3/2/2 never read stale values\.`: func(w io.Writer) error {
			return m.HTML(w, ".")
		},
	} {
		var b strings.Builder
		require.NoError(t, write(&b))
		require.Regexp(t, want, b.String())
	}
}

func TestLegendHasOnlyTheMarksThatOccur(t *testing.T) {
	m := matrixOf("converges", "none clock", "✓ ✓")
	m.Setups[0].Cost = costOf(1, 1, 1)
	m.Setups[0].Cost.StaleOf = 10
	text := textOf(t, m)
	require.Contains(t, text, "\n✓ held\n")
	require.NotContains(t, text, "✗")
	require.NotContains(t, text, "nothing to measure")

	require.NotContains(t, textOf(t, matrixOf("converges", "none clock", "✓ ✗")), "A plain")
	require.Contains(t, textOf(t, matrixOf("converges", "none clock", "✗ ✗")), "A plain ✗ applies even without faults.")
}
