package failure

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
)

func TestKind(t *testing.T) {
	results := []checkers.Result{
		{Claim: checkers.Linearizable, Verdict: checkers.Broken, Code: "stale-read"},
		{Claim: checkers.Recovers, Verdict: checkers.Unknown, Code: checkers.Untested},
	}
	for kind, want := range map[Kind]bool{
		Of(&results[0]):                                    true,
		{Claim: checkers.Linearizable}:                     true,
		{Claim: checkers.Linearizable, Code: "lost-write"}: false,
		{Claim: checkers.Sequential, Code: "stale-read"}:   false,
		{Claim: checkers.Recovers}:                         false,
	} {
		require.Equal(t, want, kind.In(results), kind)
	}
	require.Equal(t, "linearizable (stale read)", Of(&results[0]).String())
}
