package workloads_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/gen/gentest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

// Write-once keys change the keys of some writes and nothing else, and last for a run that takes
// longer than planned.
func TestWriteOnce(t *testing.T) {
	const keys, planned = 8, time.Second
	play := func(once workloads.WriteOnce) []gentest.Event {
		w := workloads.Register(workloads.RegisterOptions{Keys: keys, Rate: 1000, WriteOnce: once})
		require.Len(t, w.Keys, keys+once.Keys)
		events, err := gentest.Play(w.Generator, gentest.Config{Workers: 3, Max: 4000})
		require.NoError(t, err)
		return events
	}
	without := play(workloads.WriteOnce{})
	next, last := int32(keys), time.Duration(0)
	for i, e := range play(workloads.WriteOnce{Share: 0.2, Keys: 50, Over: planned}) {
		if e.Key >= keys {
			require.Equal(t, history.Write, e.F)
			require.Equal(t, next, e.Key, "each is used once")
			next, last, e.Key = next+1, e.Call, without[i].Key
		}
		require.Equal(t, without[i], e)
	}
	require.EqualValues(t, keys+50, next)
	require.Greater(t, last, 2*planned)
}
