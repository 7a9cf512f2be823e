package matrix

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// durableByDecree is a matrix of W = 1 and W = 2 in a store that promises no-lost-write whatever the faults are.
func durableByDecree(t *testing.T) Config {
	set, err := sut.Subject().Setting("majority-lww")
	require.NoError(t, err)
	deploy := func(d subject.Deployment) subject.Deployed {
		out := set.Deploy(d)
		out.CoversDiskLoss, out.Measured = false, nil
		out.Expect = func(checkers.Claim) subject.Expectation { return subject.Expectation{Holds: true} }
		return out
	}
	of := &subject.Subject{Name: "store", Settings: []subject.Setting{{Name: "only", Deploy: deploy}}}
	return Config{Base: Base(of), Settings: of.Names(), Runs: 4, Mixes: []Mix{{Name: "none"}},
		Quorums: []Quorums{{N: 3, R: 1, W: 1}, {N: 3, R: 1, W: 2}}, Claims: []checkers.Claim{checkers.NoLostWrites}}
}

func TestDefaultDiskLossBreaksNoPromise(t *testing.T) {
	c := durableByDecree(t)
	c.ExtendMixes, c.Aim, c.Runs = true, true, 1
	runs := 0
	c.Progress = func(p Progress) { runs = p.Runs }
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, runs, m.Ledger.Total().Runs, "the ledger counts the runs that the verdict ignores")
	require.Equal(t, []string{"none", "partition+replace"}, m.Columns)
	require.Positive(t, m.Rows[0].Cells[1].Broken)
	require.Equal(t, results.NotSeen, m.Rows[1].Cells[1].State())
	require.Equal(t, results.ExitHeld, m.ExitStatus())
}

func TestNamedRollbackLosesOnlySingleCopies(t *testing.T) {
	c := durableByDecree(t)
	var err error
	c.Mixes, err = ParseMixes("partition+rollback")
	require.NoError(t, err)
	m, err := Run(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, c.Runs, m.Rows[0].Cells[0].Broken)
	require.Equal(t, checkers.Held, m.Rows[1].Cells[0].Observed())
	require.Equal(t, results.ExitBroken, m.ExitStatus())
}

func TestSupplementShowsItsBrokenPromise(t *testing.T) {
	for profile, surprise := range map[string]bool{"abd": false, "one-one": true} {
		c := exceptClock(t, profile, "pause")
		c.Mixes, c.ExtendMixes = append(c.Mixes, MixOf("partition,clock")), true
		m, err := Run(t.Context(), c)
		require.NoError(t, err)
		require.Equal(t, surprise, cellOf(t, m, checkers.Linearizable, "partition+clock").State() == results.Surprise)
		require.Empty(t, m.Ledger.Unmet())
	}
}
