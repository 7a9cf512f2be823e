package checkers

import (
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
