package table

import (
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
		"✓":      {held, held, held, held},
		"○":      {unseen, unseen, unseen, unseen},
		"✓ ○p":   {held, unseen, held, unseen},
		"✗p ○":   {unseen, broken, unseen, unseen},
		"✗p":     {held, broken, held, unseen},
		"✗":      {broken, broken, unseen, broken},
		"✗po":    {held, broken, broken, broken},
		"✗a ○o":  {held, held, unseen, broken},
		"✗!o ✗p": {held, broken, alarm, broken},
		"?p":     {held, unknown, held, held},
		"Eo ?!p": {held, silent, failed, held},
		"✓ -oa":  {held, held},
		"-":      nil,
	} {
		n := newNotation(TableOptions{}, []string{"none", "partition", "power", "all"}, true)
		require.Equal(t, want, n.summarize(&Row{Cells: cells}).text)
		legend, _ := n.legend()
		for part := range strings.FieldsSeq(want) {
			require.Contains(t, "\n"+strings.Join(legend, "\n"), "\n"+strings.TrimRight(part, "poa")+" ")
		}
	}
}

func TestPercentNeverRoundsToNoneOrAll(t *testing.T) {
	for share, want := range map[float64]string{0: "0%", 0.0001: "<1%", 0.666: "67%", 0.9999: ">99%", 1: "100%"} {
		require.Equal(t, want, percent(share))
	}
}

func TestDefaultMatrixFitsOneScreen(t *testing.T) {
	m := readMatrix(t, "../../reference/"+savedJSON)
	m.Simulated, m.Rows[0].Cells[0].Path = true, "results/runs/matrix/read-repair-only-3-1-1-none-1"
	var text, md strings.Builder
	require.NoError(t, m.Grid(&text, TableOptions{}).End("results/runs/matrix"))
	lines := strings.Split(strings.TrimSuffix(text.String(), "\n"), "\n")
	require.LessOrEqual(t, len(lines), 50, text.String())
	for _, line := range lines {
		require.LessOrEqual(t, utf8.RuneCountInString(line), 80, line)
	}
	require.Contains(t, text.String(), "p partition")
	require.NoError(t, m.Markdown(&md))
	require.Less(t, len(strings.Fields(md.String())), 1200)
}
