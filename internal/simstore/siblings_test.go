package simstore

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/siblingstest"
)

func TestSiblingsInSim(t *testing.T) {
	session(t, profile(t, "causal-siblings", 3), sim.Config{Seed: 1}, func(ctx context.Context, w *sim.World, clients []harness.Client) {
		siblingstest.Session(t, ctx, clients[0].(harness.Lister), clients[2].(harness.Lister))
		held, err := w.System().(*System).Inspect(ctx, w, 1, []string{"k", "other"})
		require.NoError(t, err)
		require.True(t, held[0].Present)
		require.Equal(t, history.List{6}, held[0].Values)
		require.False(t, held[1].Present)
	})
}
