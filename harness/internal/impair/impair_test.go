package impair

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// passing counts what is not lost of 10,000 messages of 1,000 bits, all sent at once.
func passing(i harness.Impairment) (n int) {
	l := New(0, i, *rand.NewPCG(1, 1))
	for range 10_000 {
		if !l.Send(0, 125).Lost {
			n++
		}
	}
	return n
}

func TestShareIsAsAsked(t *testing.T) {
	require.InDelta(t, 7000, passing(harness.Impairment{Effect: harness.LinkLoss, Share: 0.3}), 200)
}

func TestQueueHoldsOneSecond(t *testing.T) {
	require.InDelta(t, 100, passing(harness.Impairment{Effect: harness.LinkRate, Share: 1, Rate: 100_000}), 1)
}
