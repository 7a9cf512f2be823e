package checkers

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// The page of claims says of each what its definition says.
func TestClaimsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../docs/claims.md")
	require.NoError(t, err)
	for _, c := range ClaimsWhere(func(d Definition) bool { return d.FormOf == "" }) {
		d, _ := Define(c)
		row := fmt.Sprintf("\n| `%s` | %s | %s |\n", c, d.Meaning, d.Source)
		require.Contains(t, string(page), strings.Replace(row, "|  |", "| |", 1))
	}
}

func TestParseClaims(t *testing.T) {
	all := []Claim{Available, Converges}
	got, err := ParseClaims("regular, converges,no-stale-read,all", all)
	require.NoError(t, err)
	require.Equal(t, []Claim{FreshReads, Converges, Available}, got)
	for list, why := range map[string]string{"perfect": `unknown claim "perfect"; there are: linearizable, no-stale-read`, "tested": "unknown claim", "": "name at least one", " , ": "empty name"} {
		_, err := ParseClaims(list, all)
		require.ErrorContains(t, err, why)
	}
}
