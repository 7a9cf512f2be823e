package sim

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random/randomtest"
)

func TestForkReachesEveryStream(t *testing.T) {
	streams := func(seed uint64) (before, after map[string]string) {
		cfg := still()
		cfg.System, cfg.Seed = echoSystem(), seed
		w := newWorld(t, cfg)
		require.NoError(t, w.SetLink(t.Context(), harness.Link{From: 0, To: 1}, harness.Impairment{Effect: harness.LinkLoss, Share: 0.5}, time.Hour))
		before = randomtest.Streams(w)
		w.Fork(int64(time.Second), 7)
		pass(t, w, time.Second-1)
		require.Equal(t, before, randomtest.Streams(w))
		pass(t, w, 2)
		return before, randomtest.Streams(w)
	}
	before1, after1 := streams(1)
	before2, after2 := streams(2)
	require.NotEqual(t, before1, before2)
	require.Equal(t, after1, after2)
}
