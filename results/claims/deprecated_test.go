package claims

//lint:file-ignore SA1019 These are the tests of the deprecated names.

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
)

func TestLists(t *testing.T) {
	all, err := Parse("all")
	require.NoError(t, err)
	require.Equal(t, All(), all)
	parsed, err := Parse(List(Any()))
	require.NoError(t, err)
	require.ElementsMatch(t, Any(), parsed)
	require.Equal(t, []checkers.Claim{checkers.Linearizable, checkers.FreshReads, checkers.NoLostWrites, checkers.Recovers}, Claimed("abd"))
	require.ElementsMatch(t, []checkers.Claim{checkers.Converges, checkers.NoLostWrites, checkers.Recovers}, Claimed("one-one"))
	require.Nil(t, Claimed("unknown"))
}

func TestExpect(t *testing.T) {
	abd := Setting{N: 3, R: 2, W: 2, Logical: true, WriteBack: true, Fsync: true}
	require.True(t, Expect(abd, checkers.Linearizable, Faults{Partition: true}).Holds)
	abd.Use = Blind
	require.False(t, Expect(abd, checkers.Linearizable, Faults{}).Holds)
}

// Programs that use this package also select settings as profiles.
func TestProfilesSelectSettings(t *testing.T) {
	s := matrix.Base(sut.Subject())
	s.SetDuration(time.Second)
	s.Rate, s.Profile = 200, "one-one"
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	require.Equal(t, "one-one", out.Record().Setting)
	require.Equal(t, 1, out.Record().W)

	m, err := matrix.Run(t.Context(), matrix.Config{Base: s, Profiles: []string{"abd"}, Mixes: []matrix.Mix{{Name: "none"}}, Runs: 1})
	require.NoError(t, err)
	require.Len(t, m.Settings, 1)
	require.Contains(t, m.Settings[0], "abd")

	for _, w := range experiment.Workloads() {
		require.NotEmpty(t, w.Doc, w.Name)
	}
}
