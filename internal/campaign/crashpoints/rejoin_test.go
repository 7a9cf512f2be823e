package crashpoints_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/dev/testutil/journal"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// ofCluster returns a hunt of the states that a kill leaves in a cluster, which never runs as a single node.
func ofCluster(bug string) hunt.Config {
	c := hunt.Usual(journal.Replicated(bug), experiment.Program)
	c.Base.Setting, c.Scenarios, c.Jobs = "default", "crash-points", 1
	c.Base.Nemesis, c.Base.Nodes, c.Pinned = "kill", 2, []string{"nodes"}
	c.Base.Claims = []checkers.Claim{checkers.NoLostWrites, checkers.Converges, checkers.Recovers}
	return c
}

func TestNodeThatNeedsItsPeersIsCheckedAmongThem(t *testing.T) {
	r := run(t, ofCluster("exits-alone"))
	text, covered := r.Text(1000), r.Total().CrashPoints
	require.Equal(t, results.ExitHeld, r.ExitStatus(), text)
	require.Contains(t, covered.Excuse, "no leader")
	require.Equal(t, covered.States, covered.Upheld[checkers.Converges], text)
	require.Equal(t, covered.States, covered.Upheld[checkers.NoLostWrites], text)
}

func TestFollowerThatStartsWithoutItsDataIsFound(t *testing.T) {
	c := ofCluster("advances-cursor-first")
	r := run(t, c)
	require.Len(t, r.Violations(), 1, r.Text(120))
	f := r.Violations()[0]
	require.Equal(t, checkers.Converges, f.Claim)

	s, err := f.Spec(c.Base.Subject)
	require.NoError(t, err)
	out, different, err := experiment.Twice(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Empty(t, different)
	require.Equal(t, f.Reason, out.Result(f.Claim).Reason)
}

func TestDefaultHuntLeavesExcusedStatesUnchecked(t *testing.T) {
	c := ofCluster("exits-alone")
	c.Scenarios, c.Seeds, c.KeepGoing = "", 12, true
	r := run(t, c)
	covered := r.Total().CrashPoints
	require.NotZero(t, covered.Excused, r.Text(120))
	require.Zero(t, covered.Unconfirmed+covered.Rejoined)
	require.LessOrEqual(t, covered.Recovered, covered.States-covered.Excused)
}
