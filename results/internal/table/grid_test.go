package table

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestSummaryOfARow(t *testing.T) {
	held, unseen := Cell{Expected: Holds, Runs: 4}, Cell{Expected: Breaks, Runs: 4}
	broken, alarm := Cell{Expected: Breaks, Runs: 4, Broken: 1}, Cell{Expected: Holds, Runs: 4, Broken: 1}
	unknown, failed, silent := Cell{Runs: 4, Unknown: 4}, Cell{Failed: 1}, Cell{Expected: Breaks, Runs: 4, Enough: 4}
	for want, cells := range map[string][]Cell{
		"✓":                    {held, held, held, held},
		"○":                    {unseen, unseen, unseen, unseen},
		"✓ ○ partition":        {held, unseen, held, unseen},
		"✗ partition ○":        {unseen, broken, unseen, unseen},
		"✗ partition":          {held, broken, held, unseen},
		"✗":                    {broken, broken, unseen, broken},
		"✗ partition, power":   {held, broken, broken, broken},
		"✗ all ○ power":        {held, held, unseen, broken},
		"✗! power ✗ partition": {held, broken, alarm, broken},
		"? partition":          {held, unknown, held, held},
		"E power ?! partition": {held, silent, failed, held},
		"✓ - power, all":       {held, held},
		"-":                    nil,
	} {
		n := newNotation(TableOptions{}, []string{"none", "partition", "power", "all"})
		got := n.summarize(&Row{Cells: cells})
		require.Equal(t, want, got.text)
		legend, _ := n.legend()
		require.Equal(t, strings.Fields(want)[0], got.sign)
		for phrase := range strings.SplitSeq(got.explanation, "; ") {
			sign, _, _ := strings.Cut(phrase, " ")
			require.Contains(t, "\n"+strings.Join(legend, "\n"), "\n"+sign+" ")
		}
	}
}

func TestPercentNeverRoundsToNoneOrAll(t *testing.T) {
	for share, want := range map[float64]string{0: "0%", 0.0001: "<1%", 0.666: "67%", 0.9999: ">99%", 1: "100%"} {
		require.Equal(t, want, percent(share))
	}
}

func TestDefaultMatrixFitsATerminal(t *testing.T) {
	m := readMatrix(t, "../../reference/"+savedJSON)
	m.Simulated, m.Rows[0].Cells[0].Path = true, "results/runs/matrix/read-repair-only-3-1-1-none-1"
	var text, md strings.Builder
	require.NoError(t, m.Grid(&text, TableOptions{}).End("results/runs/matrix"))
	lines := strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
	legend := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "✓ held") })
	require.Positive(t, legend)
	require.LessOrEqual(t, legend, 40, "the answer and the table:\n%s", &text)
	require.Contains(t, text.String(), "Not shown: 12 rows with a larger N")
	for _, line := range lines {
		require.LessOrEqual(t, utf8.RuneCountInString(line), 100, line)
	}
	require.NoError(t, m.Table(&text, TableOptions{Verbose: true}))
	require.Contains(t, text.String(), "converges: ✗ under partition, power, pause (read-repair-only, caspaxos)")
	require.NoError(t, m.Markdown(&md))
	require.Less(t, len(strings.Fields(md.String())), 1450)
}
