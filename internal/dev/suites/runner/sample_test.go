package runner

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

func TestSamplesInRealTime(t *testing.T) {
	const down = -1
	for name, c := range map[string]struct {
		delays      [3]time.Duration // of each node's response
		want        harness.Sample
		least, most int // samples during the load
	}{
		"all respond":    {[3]time.Duration{}, harness.Sample{Differ: 1}, 15, 20},
		"one is paused":  {[3]time.Duration{0, 0, 300 * ms}, harness.Sample{Differ: 1, Unread: 1}, 4, 7},
		"only one is up": {[3]time.Duration{down, 0, down}, harness.Sample{Unread: 2, Uncompared: true}, 15, 20},
		"all are slow":   {[3]time.Duration{70 * ms, 70 * ms, 70 * ms}, harness.Sample{Differ: 1}, 3, 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := sampledRun(t, func(node int, keys []string) ([]harness.Replica, error) {
					if c.delays[node] == down {
						return nil, errors.New("connection refused")
					}
					time.Sleep(c.delays[node])
					row := make([]harness.Replica, len(keys))
					row[0] = harness.Replica{Present: true, Value: history.Value(node)}
					return row, nil
				})
				during := 0
				for _, s := range r.Samples {
					if s.At < r.History.End() {
						during++
						require.Equal(t, c.want, harness.Sample{Differ: s.Differ, Unread: s.Unread, Uncompared: s.Uncompared})
					}
				}
				require.GreaterOrEqual(t, during, c.least)
				require.LessOrEqual(t, during, c.most)
				require.Greater(t, len(r.History.Ops), 170, "the clients do not wait for samples")
			})
		})
	}
}

func TestUnsupportedInspectionEndsSampling(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var calls atomic.Int32
		r := sampledRun(t, func(int, []string) ([]harness.Replica, error) {
			calls.Add(1)
			return nil, errors.ErrUnsupported
		})
		require.Empty(t, r.Samples)
		require.EqualValues(t, 2*3, calls.Load(), "once during the load and once after it")
	})
}

func sampledRun(t *testing.T, inspect func(int, []string) ([]harness.Replica, error)) *harness.Result {
	test := newTest(&memSystem{inspect: inspect})
	test.Before, test.Workload.Generator = 2*time.Second, gen.Rate(100, mix())
	r, err := harness.Run(t.Context(), test, newMemWorld(t, 3), harness.Options{Sample: 100 * ms})
	require.NoError(t, err)
	return r
}
