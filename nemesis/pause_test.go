package nemesis_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

// charged is a world whose kernel charges CPU time to paused processes.
type charged struct {
	harness.World
	calls, userPerCall uint64
}

func (w *charged) Status(ctx context.Context, node int) (harness.Status, error) {
	s, err := w.World.Status(ctx, node)
	w.calls++
	s.Work, s.UserWork = s.Work+250_000*w.calls, 1+w.userPerCall*w.calls
	return s, err
}

func TestOnlyTheProgramsOwnWorkRefutesAPause(t *testing.T) {
	prove := func(userPerCall uint64) error {
		w, p := &charged{World: world(t), userPerCall: userPerCall}, &nemesis.Pause{Targets: []int{1}}
		return w.Await(t.Context(), func(ctx context.Context) error {
			require.NoError(t, p.Apply(ctx, w, time.Minute))
			_, err := p.ProveApplied(ctx, w)
			return err
		})
	}
	require.NoError(t, prove(0))
	require.ErrorContains(t, prove(1), "went on working")
}
