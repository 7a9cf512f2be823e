package nightly

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/results/rundir"
)

func summaryWith(date string, failures ...Failure) *Summary {
	st := &Stage{Name: "sim", Took: 8 * time.Second, Cells: []*Cell{{Name: "good", Runs: 9, Promises: 9}}}
	for i := range failures {
		f := &failures[i]
		f.Claims, f.Runs, f.Cell, f.Reason = []checkers.Claim{checkers.Linearizable}, 2, "abd", "stale read"
		if f.Accepted == "" {
			st.Cells = append(st.Cells, &Cell{Runs: 1, Broken: 1}, &Cell{Runs: 1, Broken: 1})
		}
	}
	return &Summary{Date: date, Took: 10 * time.Second, Stages: []*Stage{st}, Failures: failures}
}

func TestTheFirstScreen(t *testing.T) {
	fresh := Failure{Name: "b", Needs: []string{"power"}, Command: "assay replay b"}
	fresh.Test.Recurrence = &rundir.Recurrence{Failed: 3, Runs: 20}
	accepted := Failure{Name: "a", Since: "2027-01-02", Accepted: "reported upstream"}
	s := summaryWith("2027-01-03", accepted, fresh)
	s.Retired = []string{"c: its setting is gone"}
	s.Skipped = []string{"a and b: disk cannot be applied"}
	brief := Brief(s, []*Summary{summaryWith("2027-01-01"), summaryWith("2027-01-02", Failure{Name: "a"})})
	require.Equal(t, `BROKEN: 1 new failure and 1 accepted in 11 runs with 0 operations (10 s).
Failures since 2027-01-02 (broken): 1 new, 1 now accepted and 1 retired.
Trend: ✓ ✗ ✗ (1 of 3 held; the latest is last)
Tested: 11 sim runs.
Not tested: a and b: disk cannot be applied.

New failures
  ✗ b in abd
    stale read
    Seen in 2 runs; needs power; recurs in 3 of 20 runs with other seeds.
    assay replay b
    To accept it for now, add to assay-accepted.yaml:
      - failure: b
        claims: [linearizable]
        reason: Not fixed yet.

Accepted failures
  a in abd. Accepted: reported upstream

Retired
  c: its setting is gone

Report: index.html
`, brief.Text(100))
	require.NotContains(t, brief.Markdown(), "|")
	require.Contains(t, Brief(summaryWith("", accepted), nil).Text(100), "HELD: 1 accepted failure and no other in")
}

func TestJUnitHasOneCasePerFailure(t *testing.T) {
	s := summaryWith("", Failure{Name: "a", Accepted: "upstream"}, Failure{Name: "b", Since: "2027-01-01"})
	suites := s.junitSuites()
	sim, night := suites[0], suites[1]
	require.Equal(t, []int{1, 0, 1, 1}, []int{sim.Tests, sim.Failures, night.Failures, night.Skipped})
	require.Equal(t, []string{"8.000", "2.000"}, []string{sim.Time, night.Time})
	require.Equal(t, "Accepted: upstream", night.Cases[0].Skipped.Message)
	require.Equal(t, "b", night.Cases[1].Name)
	require.Equal(t, "Known since 2027-01-01: stale read", night.Cases[1].Failure.Message)

	s = summaryWith("", s.Failures[0])
	require.Zero(t, s.junitSuites()[1].Failures)
	s.Ledger = &ledger.Ledger{Interrupted: true}
	require.Equal(t, 1, s.junitSuites()[1].Failures)
}
