package nemesis_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

func TestRestartsDecideTheLength(t *testing.T) {
	const phase, ms = 20 * time.Second, time.Millisecond
	for list, want := range map[string][2]time.Duration{
		"kill:now:majority":         {ms, ms},
		"kill:majority:quick":       {20 * ms, 200 * ms},
		"kill:quick:majority:300ms": {300 * ms, 300 * ms},
		"kill:late:majority":        {phase / 2, phase / 2},
		"kill:late:majority@1s-4s":  {3000 * ms, 3000 * ms},
		"kill:loop:majority:5@2s":   {ms, ms},
	} {
		specs, err := nemesis.Parse(list)
		require.NoError(t, err)
		for seed := range uint64(10) {
			drawn, err := nemesis.Schedule(seed, specs, 5, phase)
			require.NoError(t, err)
			data, err := nemesis.Encode(drawn)
			require.NoError(t, err)
			stored, err := nemesis.Decode(data)
			require.NoError(t, err)
			require.NotEmpty(t, stored)
			for _, e := range stored {
				require.True(t, want[0] <= e.For && e.For <= want[1] && e.At+e.For <= phase, "%s: %+v", list, e)
				require.Len(t, e.Fault.Nodes(), 3)
				require.Equal(t, specs[0].Told(), nemesis.SpecOf(e.Fault))
			}
		}
	}
}

// neverStarts is a world in which the killed stay dead.
type neverStarts struct{ harness.World }

func (neverStarts) Start(context.Context, int) error { return nil }

func TestKillInALoop(t *testing.T) {
	w := world(t)
	require.NoError(t, w.Await(t.Context(), func(ctx context.Context) error {
		f := &nemesis.Kill{Targets: []int{1}, Restart: "loop", Lives: []time.Duration{2 * time.Millisecond, 30 * time.Millisecond}}
		require.NoError(t, f.Apply(ctx, w, time.Minute))
		evidence, err := f.ProveApplied(ctx, w)
		require.NoError(t, err)
		require.Contains(t, evidence, "n1 had 2 processes more, killed after 2 ms, 30 ms")
		require.NoError(t, f.Heal(ctx, w))
		evidence, err = f.ProveHealed(ctx, w)
		require.NoError(t, err)
		require.Contains(t, evidence, "50 ms after the kill")

		require.ErrorContains(t, f.Apply(ctx, deaf{w}, time.Minute), "no new process")
		require.ErrorContains(t, f.Apply(ctx, neverStarts{w}, time.Minute), "no new process")
		return nil
	}))
}
