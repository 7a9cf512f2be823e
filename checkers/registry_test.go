package checkers

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseClaims(t *testing.T) {
	all := []Claim{Available, Converges}
	got, err := ParseClaims("regular, converges,no-stale-read,all", all)
	require.NoError(t, err)
	require.Equal(t, []Claim{FreshReads, Converges, Available}, got)
	for list, why := range map[string]string{"perfect": `unknown claim "perfect"; available: linearizable, no-stale-read`, "tested": "unknown claim", "linearisble": "did you mean linearizable? See assay help claims", "": "use at least one", " , ": "empty name"} {
		_, err := ParseClaims(list, all)
		require.ErrorContains(t, err, why)
	}
}

func TestImpliedBy(t *testing.T) {
	defer func(old []Definition) { registry = old }(slices.Clone(registry))
	d := conservedClaim
	d.Claim = "weaker"
	Register(d)
	stronger, _ := Define(Linearizable)
	require.Subset(t, stronger.Implies, []Claim{Conserved, "weaker"})

	d.Claim, d.ImpliedBy = "circular", []Claim{"circular"}
	const want = `checkers: the claim circular is implied by "circular", which must be registered first`
	require.PanicsWithValue(t, want, func() { Register(d) })
}
