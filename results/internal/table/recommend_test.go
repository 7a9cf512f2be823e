package table

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

func costOf(read, write time.Duration, served float64) Cost {
	const ms = time.Millisecond
	return Cost{Read: read * ms, Write: write * ms, Served: &served, ReadMargin: ms, WriteMargin: ms, ServedMargin: 0.01}
}

// twoCandidates returns a matrix in which both settings keep the claim, and "fast" beats "slow".
func twoCandidates() *Matrix {
	held := Cell{Expected: Holds, Runs: 4}
	return &Matrix{
		Columns: []string{"none", "clock", "added for another row"},
		Needs:   &Needs{Claims: []string{"fresh"}, Mixes: []string{"none", "clock"}},
		Rows:    []Row{{"fresh", "fast", []Cell{held, held}}, {"fresh", "slow", []Cell{held, held}}},
		Setups: []Setup{{Row: "fast", Setting: "fast", Cost: costOf(10, 10, 0.7)},
			{Row: "slow", Setting: "slow", Cost: costOf(20, 20, 0.7)}},
		Ledger: new(ledger.Ledger),
	}
}

func TestOnlyEvidenceRecommends(t *testing.T) {
	require.Equal(t, []string{"fast"}, twoCandidates().recommend().Best)
	fast := ledger.Scope{Setting: "fast"}
	for name, change := range map[string]func(*Matrix){
		"not caught":      func(m *Matrix) { m.Rows[0].Cells[1].Expected = Breaks },
		"no opinion":      func(m *Matrix) { m.Rows[0].Cells[1].Expected = NoOpinion },
		"broken":          func(m *Matrix) { m.Rows[0].Cells[1].Broken = 1 },
		"unknown":         func(m *Matrix) { m.Rows[0].Cells[1].Unknown = 3 },
		"failed":          func(m *Matrix) { m.Rows[0].Cells[1].Failed = 1 },
		"not run":         func(m *Matrix) { m.Rows[0].Cells[1].Runs = 0 },
		"not checked":     func(m *Matrix) { m.Rows[0].Group = "other" },
		"no cost":         func(m *Matrix) { m.Setups[0].Cost = Cost{} },
		"unchecked stale": func(m *Matrix) { m.Setups[0].StaleDespitePromise = true },
		"no availability": func(m *Matrix) { m.Setups[0].Cost.Served = nil },
		"another promise": func(m *Matrix) {
			m.Rows = append(m.Rows, Row{"no-crash", "fast", []Cell{{Expected: Holds, Runs: 1, Broken: 1}}})
		},
		"broken in a cost run": func(m *Matrix) {
			var count ledger.Count
			count.Broken = 1
			m.Ledger.Counts = ledger.Table[ledger.Series, ledger.Count]{{Scope: fast}: count}
		},
		"a fault had no effect": func(m *Matrix) {
			m.Ledger.Require(ledger.Obligation{Scope: fast, Claim: "fresh", Fault: "clock"}, ledger.Default)
		},
	} {
		m := twoCandidates()
		change(m)
		require.Equal(t, []string{"slow"}, m.recommend().Best, name)
	}
	m := twoCandidates()
	m.Interrupted = true
	require.Nil(t, m.recommend())
}

func TestInapplicableFaultNeedsNoEvidence(t *testing.T) {
	fast := ledger.Scope{Setting: "fast"}
	best := func(change func(*Matrix)) []string {
		m := twoCandidates()
		m.Rows[0].Cells[1].Runs = 0
		m.Ledger.Evidence = ledger.Table[ledger.Obligation, ledger.Evidence]{{Scope: fast, Claim: "fresh", Fault: "none"}: {}}
		change(m)
		return m.recommend().Best
	}
	require.Equal(t, []string{"fast"}, best(func(*Matrix) {}))
	require.Equal(t, []string{"slow"}, best(func(m *Matrix) { m.Rows[0].Cells[1].Expected = Breaks }), "not promised")
	require.Equal(t, []string{"slow"}, best(func(m *Matrix) { m.Rows[0].Cells[0].Runs = 0 }), "no mix applies")
	require.Equal(t, []string{"slow"}, best(func(m *Matrix) {
		m.Ledger.Require(ledger.Obligation{Scope: fast, Claim: "fresh", Fault: "clock"}, ledger.Default)
	}), "the runs are missing")
}

func TestNoiseDoesNotDecide(t *testing.T) {
	for cost, want := range map[Cost]string{
		costOf(12, 12, 0.69): "fast slow", // worse only within the margins
		costOf(9, 13, 0.71):  "fast",      // better only within the margins
		costOf(5, 20, 0.7):   "fast slow",
		costOf(20, 20, 0.8):  "fast slow",
		costOf(11, 11, 0.8):  "slow",
		costOf(0, 10, 0.7):   "fast slow", // serving no reads is not fast
	} {
		m := twoCandidates()
		m.Setups[1].Cost = cost
		require.Equal(t, strings.Fields(want), m.recommend().Best, cost.summary())
	}
	m := twoCandidates()
	m.Setups[1].Cost = costOf(20, 10, 0.8)
	m.Setups[1].Cost.ReadMargin = time.Second
	require.Len(t, m.recommend().Best, 2, "a wide margin does not excuse slow reads")

	m = twoCandidates()
	m.Setups[1].Workload = "queue"
	require.Len(t, m.recommend().Best, 2)
}

func TestEveryFormatNamesTheClosest(t *testing.T) {
	m := twoCandidates()
	m.Setups[0].Setting = "<b>fast"
	m.Rows[0].Cells[1].Expected, m.Rows[1].Cells[1].Expected = Breaks, Breaks
	const closest = `Closest, promised and held except under clock faults \(not promised\):`
	terminal := func(w io.Writer) error { return m.Table(w, TableOptions{}) }
	for want, write := range map[string]func(io.Writer) error{
		closest + `\n  <b>fast: avail 70%, r/w 10/10 ms\n`: terminal,
		closest + `\n\n- \*\*&lt;b&gt;fast`:                m.Markdown,
		closest + `</p>\n<ul><li><strong>&lt;b&gt;fast`:    func(w io.Writer) error { return m.HTML(w, ".") },
		`(?s)"best": \[\].*"closest":\W*row": "fast"`:      m.JSON,
	} {
		var b strings.Builder
		require.NoError(t, write(&b))
		require.Regexp(t, want, b.String())
	}
}

func TestUntestedFaultIsNotCalledBroken(t *testing.T) {
	m := twoCandidates()
	m.Settings = []string{"fast"}
	m.Rows[0].Cells[1] = Cell{Expected: Breaks, Runs: 1, Broken: 1}
	kill := ledger.Obligation{Scope: ledger.Scope{Setting: "fast"}, Claim: "fresh", Fault: "kill"}
	m.Ledger.Require(kill, ledger.Default)
	require.Contains(t, textOf(t, m), "under clock faults (broken), and under killed processes (not tested)")
}

func TestRecommendationNamesViolationsInOtherMixes(t *testing.T) {
	m := twoCandidates()
	m.Needs.Mixes = []string{"none"}
	m.Rows[0].Cells[1] = Cell{Expected: Breaks, Runs: 1, Broken: 1}
	require.Contains(t, textOf(t, m), "\n  fast: avail 70%, r/w 10/10 ms; broken under clock faults\n")
}

func TestPlotGroupsRowsByWhatTheyKept(t *testing.T) {
	m := twoCandidates()
	m.Columns, m.Prices = m.Columns[:2], &Prices{}
	m.Rows[0].Cells[1].Unknown = 4

	groups := m.pricePage().Groups
	require.Len(t, groups, 2)
	require.Equal(t, []string{"fresh"}, groups[0].Kept)
	require.Equal(t, "slow", groups[0].Bars[0].Name)
	require.Empty(t, groups[1].Kept, "an undecided claim is no guarantee")
	require.InDelta(t, 50, groups[1].Bars[0].Write.Percent, 0, "all latencies share a scale")
	require.InDelta(t, 70, groups[1].Bars[0].Served.Percent, 0)
}

func TestEvidenceCountsOnlyDecidedRunsOfTheBest(t *testing.T) {
	m := twoCandidates()
	m.Rows[0].Cells[1].Unknown = 1
	m.Rows[1].Cells[0].Runs = 1
	require.Equal(t, 3, m.recommend().RunsPerMix)
}
