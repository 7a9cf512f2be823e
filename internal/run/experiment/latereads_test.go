package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// isolatedNode is a run in which one node is cut off for three seconds.
func isolatedNode(setting string, claims ...checkers.Claim) experiment.Spec {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting = setting
	s.Nemesis = "partition:one@0s-3s"
	s.Seed = 1
	s.Claims = claims
	s.SetDuration(6 * time.Second)
	return s
}

func TestLateReadsShowHowLongANodeLags(t *testing.T) {
	r := execute1(t, isolatedNode("one-one", checkers.BoundedStaleness)).Result(checkers.BoundedStaleness)
	require.Equal(t, checkers.Broken, r.Verdict)
	require.InDelta(t, 3000, r.Figures[1].Max, 300, r.Figures[1].String())

	r = execute1(t, isolatedNode("abd", checkers.BoundedStaleness)).Result(checkers.BoundedStaleness)
	require.Equal(t, checkers.Held, r.Verdict, r.Reason)
}

func TestStoredRunsKeepTheirLoad(t *testing.T) {
	with := execute1(t, isolatedNode("one-one", checkers.BoundedStaleness))
	without := execute1(t, isolatedNode("one-one", checkers.Converges))
	require.True(t, with.Record().LateReads)
	require.False(t, without.Record().LateReads)
	require.NotEqual(t, with.Hash, without.Hash)

	// The plan of an earlier version checks the claim without late reads, and a shrunk one has them without the claim.
	earlier, shrunk := without.Record(), with.Record()
	earlier.Claims, shrunk.Claims = shrunk.Claims, earlier.Claims
	subjects := []*subject.Subject{sut.Subject()}

	s, err := experiment.FromRecord(earlier, subjects)
	require.NoError(t, err)
	require.Equal(t, without.Hash, execute1(t, s).Hash)
	require.False(t, s.Told())

	s, err = experiment.FromRecord(shrunk, subjects)
	require.NoError(t, err)
	require.Equal(t, with.Hash, execute1(t, s).Hash)
	require.False(t, s.Told())
}
