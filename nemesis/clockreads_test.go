package nemesis_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// fixedReads is a world whose nodes no longer read their clocks.
type fixedReads struct {
	harness.World
	felt      harness.Felt
	simulated bool
}

func (w fixedReads) Felt(context.Context, int) (harness.Felt, error) { return w.felt, nil }
func (w fixedReads) Cooperative() bool                               { return w.simulated }

func TestEarlierReadingVerifiesAClockInRealTime(t *testing.T) {
	w := world(t)
	require.NoError(t, w.Await(t.Context(), func(ctx context.Context) error {
		f := &nemesis.Clock{Targets: []int{1}, Offset: time.Second}
		inForce := func(reads uint64, offset time.Duration, simulated bool) error {
			_, err := f.ProveInForce(ctx, fixedReads{w, harness.Felt{ClockReads: reads, ClockOffset: offset}, simulated})
			return err
		}
		require.NoError(t, f.Apply(ctx, w, time.Minute))
		_, err := f.ProveApplied(ctx, fixedReads{World: w, felt: harness.Felt{ClockReads: 5}})
		require.NoError(t, err)
		require.NoError(t, inForce(6, time.Second, false))
		require.ErrorIs(t, inForce(5, time.Second, false), harness.ErrIdle)
		require.ErrorIs(t, inForce(6, time.Second, true), harness.ErrIdle)
		require.ErrorContains(t, inForce(6, 0, false), "as the node has read it")
		return nil
	}))
}
