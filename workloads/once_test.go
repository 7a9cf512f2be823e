package workloads_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/gen/gentest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// Write-once keys change the keys of some writes and nothing else, and last until the end of a long run.
func TestWriteOnce(t *testing.T) {
	const keys, ops = 8, 40_000
	play := func(once workloads.WriteOnce) []gentest.Event {
		w := workloads.Register(workloads.RegisterOptions{Keys: keys, Rate: 1000, WriteOnce: once})
		require.Len(t, w.Keys, keys+once.Keys)
		events, err := gentest.Play(w.Generator, gentest.Config{Workers: 3, Max: ops})
		require.NoError(t, err)
		return events
	}
	without := play(workloads.WriteOnce{})
	next, last := int32(keys), 0
	for i, e := range play(workloads.WriteOnceFor(0.1, ops/2)) {
		if e.Key >= keys {
			require.Equal(t, history.Write, e.F)
			require.Equal(t, next, e.Key, "each is used once")
			next, last, e.Key = next+1, i, without[i].Key
		}
		require.Equal(t, without[i], e)
	}
	require.Greater(t, last, ops*95/100)
	require.InDelta(t, 950, next, 100, "the share falls: a tenth would be 2,000")
	require.Zero(t, workloads.WriteOnceFor(0, ops))
}
