package simstore_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/simstore"
)

// Hunts saved these cases when they found bugs in the store. A change to the simulator gives them other
// histories, so each bug also has a test in store/replica.
func TestKnownFailuresAreFixed(t *testing.T) {
	cases, err := campaign.ReadCorpus("testdata/known")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	for _, k := range cases {
		t.Run(k.Name, func(t *testing.T) {
			s, err := k.Spec(simstore.Subject(), campaign.RepeatableBudget)
			require.NoError(t, err)
			out := execute(t, s)
			require.Equal(t, k.Test.System, out.Record().System)
			require.Equal(t, checkers.Held, out.Result(k.Claims[0]).Verdict, "%s\n%s", out.Hash, out.Story())
		})
	}
}

// Clients that rarely read reach the limit of siblings without any fault.
func TestSiblingLimitCostsAvailability(t *testing.T) {
	s := specOf(t, "--setting causal-siblings --clients 48 --keys 1 --reads 0.02 --claims available")
	out := execute(t, s)
	require.Equal(t, checkers.Broken, out.Result(checkers.Available).Verdict)
	require.Contains(t, out.Story(), "too many siblings")
	x, err := s.Expect(checkers.Available)
	require.NoError(t, err)
	require.False(t, x.Holds)
}
