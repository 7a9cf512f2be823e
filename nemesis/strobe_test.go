package nemesis_test

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

func strobe(period time.Duration) *nemesis.Clock {
	return &nemesis.Clock{Targets: []int{1}, Offset: time.Second, Period: period}
}

// oneSided is a world whose nodes always find their clocks off by the same amount.
type oneSided struct {
	harness.World
	offset time.Duration
}

func (w oneSided) Felt(ctx context.Context, node int) (harness.Felt, error) {
	f, err := w.World.Felt(ctx, node)
	f.ClockOffset = w.offset
	return f, err
}

func TestStrobeIsProvedByBothSides(t *testing.T) {
	const period = 37 * time.Millisecond
	w := world(t)
	require.NoError(t, w.Await(t.Context(), func(ctx context.Context) error {
		f := strobe(period)
		require.NoError(t, f.Apply(ctx, w, time.Minute))
		evidence, err := f.ProveInForce(ctx, w)
		require.NoError(t, err)
		require.Regexp(t, `own readings [1-9]\d* wrong and [1-9]\d* right`, evidence)

		for _, side := range []time.Duration{0, f.Offset} {
			_, err = f.ProveInForce(ctx, oneSided{w, side})
			require.ErrorContains(t, err, "it did not notice")
		}
		for _, c := range []struct {
			instead harness.Clock
			lease   time.Duration
			want    string
		}{
			{harness.Clock{Offset: f.Offset}, time.Minute, "does not flip"},
			{harness.Clock{Offset: f.Offset, Period: period}, period, "does not flip"},
			{harness.Clock{Offset: f.Offset / 2, Period: period}, time.Minute, "is off by"},
		} {
			require.NoError(t, w.SetClock(ctx, 1, c.instead, c.lease))
			_, err = f.ProveInForce(ctx, w)
			require.ErrorContains(t, err, c.want)
		}
		return nil
	}))
}

func TestAmountsOfClocks(t *testing.T) {
	for list, want := range map[string]string{
		"clock:jump:-3s":              `"Offset":-3000000000,`,
		"clock:timer-jump:1m":         `"Offset":60000000000,`,
		"clock:drift:-10%":            `"Drift":-0.1}`,
		"clock:strobe:period=7ms:+1s": `"Offset":1000000000,"Drift":0,"Period":7000000}`,
	} {
		specs, err := nemesis.Parse(list)
		require.NoError(t, err)
		episodes, err := nemesis.Schedule(1, specs, 3, time.Second)
		require.NoError(t, err)
		stored, err := json.Marshal(episodes[0].Fault)
		require.NoError(t, err)
		require.Contains(t, string(stored), want)
	}
	for _, list := range []string{"clock:jump:0s", "clock:drift:0%", "clock:timer-jump:-1s", "clock:jump:period=7ms", "clock:strobe:period=1m"} {
		_, err := nemesis.Parse(list)
		require.Error(t, err, list)
	}
}
