package table

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/sample"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/results/internal/command"
)

// sampleMatrix has a cell of every state.
func sampleMatrix() *Matrix {
	share := 2.0 / 3
	return &Matrix{
		Setups: []Setup{
			{Row: "clock", Setting: "clock", Sizes: quorum.Sizes{N: 3, R: 1, W: 1}, Detail: "on 5 nodes"},
			{Row: "crash", Setting: "crash", Sizes: quorum.Sizes{N: 3, R: 2, W: 2},
				Cost: Cost{Read: 1360 * time.Microsecond, Write: 21 * time.Millisecond, Served: &share, Stale: 3, StaleOf: 100}},
		},
		Title:   "Claims × settings, seed 42, 50 runs a cell",
		Columns: []string{"linearizable", "no-lost-write", "converges"},
		Rows: []Row{
			{Group: "majority-lww", Name: "no fault", Cells: []Cell{
				{Expected: Breaks, Runs: 50, Ops: 204_000, Broken: 2, Note: "new-then-old reads while a write is partial", Path: "runs/lww-none-17"},
				{Expected: Holds, Runs: 50},
				{Expected: Holds, Runs: 50},
			}},
			{Group: "majority-lww", Name: "clock", Cells: []Cell{
				{Expected: Breaks, Runs: 50, Broken: 41, Path: "runs/lww-clock-1"},
				{Expected: Breaks, Runs: 50, Note: "a clock that is ahead wins over later writes"},
				{Expected: Holds, Runs: 50, Unknown: 13, Note: "hints and anti-entropy spread every write"},
			}},
			{Group: "abd", Name: "mix of all", Cells: []Cell{
				{Expected: Holds, Runs: 50, Broken: 1, Note: "quorums overlap and reads write back", Path: "runs/abd-mix-9"},
				{Runs: 50, Broken: 50},
			}},
			{Group: "abd", Name: "crash", Cells: []Cell{
				{Expected: Holds, Runs: 48, Failed: 2},
				{Expected: Holds, Runs: 50},
				{Expected: Holds, Runs: 50},
			}},
		},
		Command: "assay matrix --seed 42",
		Prices: &Prices{Title: "What it costs", Columns: []string{"no fault", "one node down"}, Rows: []PriceRow{
			{Name: "majority-lww", Cells: []Price{
				{Reads: served(100, 100, 1360, 12400), Writes: served(99, 100, 2100, 130000), Stale: 3, StaleOf: 100},
				{Reads: served(0, 40, 0, 0), Writes: served(1, 40, 9000, 9000)},
			}},
			{Name: "abd", Cells: []Price{{Reads: served(5, 5, 1, 1)}}},
		}},
	}
}

// served is what was measured of operations, with latencies in microseconds.
func served(ok, all int, p50, p99 time.Duration) checkers.Availability {
	return checkers.Availability{Node: -1, OK: ok, Fail: all - ok, P50: p50 * time.Microsecond, P99: p99 * time.Microsecond}
}

func TestTableGolden(t *testing.T) {
	for name, o := range map[string]TableOptions{
		"table.txt":         {},
		"table-ascii.txt":   {ASCII: true},
		"table-color.txt":   {Color: true},
		"table-narrow.txt":  {Width: 16},
		"table-verbose.txt": {Verbose: true},
	} {
		t.Run(name, func(t *testing.T) {
			var b bytes.Buffer
			require.NoError(t, sampleMatrix().Table(&b, o))
			sample.Golden(t, name, b.String())
		})
	}
	var md, js bytes.Buffer
	require.NoError(t, sampleMatrix().Markdown(&md))
	sample.Golden(t, "table.md", md.String())
	require.NoError(t, sampleMatrix().JSON(&js))
	sample.Golden(t, "table.json", js.String())
	require.True(t, json.Valid(js.Bytes()))
	var page bytes.Buffer
	require.NoError(t, sampleMatrix().HTML(&page, "runs"))
	sample.Golden(t, "matrix.html", regexp.MustCompile(`(?s)<style>.*</style>`).ReplaceAllString(page.String(), "…"))
}

// The page says what the table says, loads nothing, and its links lead from where
// it lies.
func TestMatrixPage(t *testing.T) {
	m := sampleMatrix()
	m.Rows[0].Name = `<script>alert(1)</script>`
	dir := t.TempDir()
	m.Rows[0].Cells[0].Path = filepath.ToSlash(filepath.Join(dir, "a b", "x"))
	require.NoError(t, m.Save(filepath.Join(dir, "saved")))
	text, err := os.ReadFile(filepath.Join(dir, "saved", "matrix.html"))
	require.NoError(t, err)
	page := string(text)
	require.NotContains(t, page, "<script")
	require.NotContains(t, page, "http://")
	require.Contains(t, page, `href="../a%20b/x/index.html"`)
	surprise, table := strings.Index(page, headings[Surprise]), strings.Index(page, "<table")
	require.True(t, 0 < surprise && surprise < table, "surprises come first")
	for _, m := range regexp.MustCompile(`href="#([^"]+)"`).FindAllStringSubmatch(page, -1) {
		require.Contains(t, page, `id="`+m[1]+`"`, "a link to nowhere")
	}
	for _, name := range []string{"matrix.txt", "matrix.md", "matrix.json"} {
		require.FileExists(t, filepath.Join(dir, "saved", name))
	}
	require.ErrorContains(t, m.Save(filepath.Join(dir, "saved", "matrix.txt")), "saving the matrix")
}

func TestTableOptionsAreKept(t *testing.T) {
	var ascii, narrow bytes.Buffer
	require.NoError(t, sampleMatrix().Table(&ascii, TableOptions{ASCII: true}))
	for _, r := range strings.ReplaceAll(ascii.String(), "\n", "") {
		require.True(t, r >= ' ' && r < 0x7f, "%q in an ASCII table", r)
	}
	m := sampleMatrix()
	long := "a claim whose name takes most of the width"
	m.Rows[2].Group, m.Rows[3].Group = long, long
	require.NoError(t, m.Table(&narrow, TableOptions{Width: 60, Verbose: true}))
	for line := range strings.Lines(narrow.String()) {
		require.LessOrEqual(t, utf8.RuneCountInString(strings.TrimSuffix(line, "\n")), 60, line)
	}
}

// A name from elsewhere must not drive the reader's terminal or break the
// table.
func TestTableHostileNames(t *testing.T) {
	m := &Matrix{Columns: []string{"a|b\n\x1b[2J"}, Rows: []Row{{Name: "<b>\u202ereversed", Cells: []Cell{{Runs: 1, Broken: 1, Path: "x>\n|y"}}}}}
	var term, md bytes.Buffer
	require.NoError(t, m.Table(&term, TableOptions{}))
	require.NotContains(t, term.String(), "\x1b")
	require.NotContains(t, term.String(), "\u202e")
	require.NoError(t, m.Markdown(&md))
	require.NotContains(t, md.String(), "<b>")
	for _, line := range strings.Split(md.String(), "\n") {
		if strings.HasPrefix(line, "|") {
			bars := strings.Count(line, "|") - strings.Count(line, `\|`)
			require.Equal(t, 3, bars, line)
		}
	}
}

func TestCellStates(t *testing.T) {
	for _, c := range []struct {
		cell     Cell
		observed checkers.Verdict
		state    State
		exit     int
	}{
		{Cell{}, checkers.Unknown, NotTried, command.ExitUnknown},
		{Cell{Expected: Holds, Runs: 5}, checkers.Held, AsExpected, command.ExitHeld},
		{Cell{Expected: Breaks, Runs: 5, Broken: 1}, checkers.Broken, AsExpected, command.ExitHeld},
		{Cell{Expected: Breaks, Runs: 5}, checkers.Held, NotSeen, command.ExitHeld},
		{Cell{Runs: 5, Broken: 1}, checkers.Broken, Noted, command.ExitHeld},
		{Cell{Expected: Holds, Runs: 4, Unknown: 1}, checkers.Held, AsExpected, command.ExitHeld},
		{Cell{Expected: Holds, Runs: 5, Unknown: 2}, checkers.Unknown, Undecided, command.ExitUnknown},
		{Cell{Expected: Breaks, Runs: 5, Broken: 1, Unknown: 4}, checkers.Broken, AsExpected, command.ExitHeld},
		{Cell{Expected: Holds, Runs: 5, Failed: 1}, checkers.Unknown, RunFailed, command.ExitFailed},
		{Cell{Expected: Holds, Runs: 5, Broken: 1, Failed: 1, Unknown: 1}, checkers.Broken, Surprise, command.ExitBroken},
	} {
		require.Equal(t, c.observed, c.cell.Observed(), "%+v", c.cell)
		require.Equal(t, c.state, c.cell.State(), "%+v", c.cell)
		m := Matrix{Columns: []string{"c"}, Rows: []Row{{Name: "r", Cells: []Cell{c.cell}}}}
		require.Equal(t, c.exit, m.ExitStatus(), "%+v", c.cell)
	}
}

// Why cells could not be decided is told once, not for each claim and each setting.
func TestOneCauseIsToldOnce(t *testing.T) {
	cell := Cell{Expected: Holds, Runs: 2, Unknown: 1, Cause: "seed 1: the run did not test enough"}
	m := Matrix{Columns: []string{"none", "kill"}}
	for _, claim := range []string{"converges", "recovers"} {
		for _, setting := range []string{"abd", "caspaxos"} {
			m.Rows = append(m.Rows, Row{Group: claim, Name: setting, Cells: []Cell{cell, cell}})
		}
	}
	var b strings.Builder
	require.NoError(t, m.Table(&b, TableOptions{Width: 200}))
	require.Equal(t, 1, strings.Count(b.String(), cell.Cause), b.String())
	require.Contains(t, b.String(), "converges, recovers: abd, caspaxos under none, kill: 4 of 8 runs were undecided")
}

// There is one verdict, and the command to type next is about the most urgent cell.
func TestOneVerdict(t *testing.T) {
	held, broken, once := Cell{Expected: Holds, Runs: 9}, Cell{Expected: Breaks, Runs: 9, Broken: 9, Path: "runs/expected"}, Cell{Expected: Breaks, Runs: 9}
	silent := Cell{Expected: Breaks, Runs: 9, Enough: 9}
	surprise := Cell{Expected: Holds, Runs: 9, Broken: 1, Path: "runs/surprise"}
	for want, m := range map[string]Matrix{
		"HELD: every promise held. The rows broke only claims that": {Rows: []Row{{Cells: []Cell{held, held, broken, once, once}}}},
		"UNKNOWN: a canary is no longer broken.":                    {Rows: []Row{{Cells: []Cell{held, silent, silent}}}},
		"INTERRUPTED: the runs did not finish.":                     {Rows: []Row{{Cells: []Cell{held, broken, once, {}}}}, Interrupted: true},
		"BROKEN: a promise was broken.":                             {Rows: []Row{{Cells: []Cell{broken, held, surprise}}}},
	} {
		m.Columns, m.Simulated = []string{"a", "b", "c", "d", "e"}, true
		var b strings.Builder
		require.NoError(t, m.Table(&b, TableOptions{}))
		require.Contains(t, b.String(), want)
		require.Len(t, regexp.MustCompile(`(?m)^[A-Z]{4,}:`).FindAllString(b.String(), -1), 1)
		if m.ExitStatus() == command.ExitBroken {
			require.Contains(t, b.String(), " shrink runs/surprise\n")
		}
	}
}

// Nothing that a run broke looks as if it had held, however few they were.
func TestWhatIsBrokenLooksBroken(t *testing.T) {
	for _, expected := range []Expected{NoOpinion, Holds, Breaks} {
		for broken := 1; broken <= 20; broken++ {
			c := Cell{Expected: expected, Runs: 20, Broken: broken}
			require.Contains(t, []*mark{brokenMark, alarmMark}, c.mark(), "%+v", c)
			require.Contains(t, c.look().Mark, marks[Surprise].unicode, "%+v", c)
		}
	}
}
