package recipe

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/store/theory"
)

const nearlyFresh checkers.Claim = "nearly-fresh"

func init() {
	d, _ := checkers.Define(checkers.BoundedStaleness)
	d.Claim, d.ImpliedBy = nearlyFresh, []checkers.Claim{checkers.FreshReads}
	checkers.Register(d)
}

func TestReferenceStorePromisesAnImpliedClaim(t *testing.T) {
	majority := theory.Setting{N: 3, R: 2, W: 2}
	require.True(t, theory.Expect(majority, nearlyFresh, theory.Faults{Partition: true}).Holds)
	require.False(t, theory.Expect(majority, nearlyFresh, theory.Faults{Clock: true}).Holds)
	require.False(t, theory.Expect(majority, even, theory.Faults{}).Holds)
}
