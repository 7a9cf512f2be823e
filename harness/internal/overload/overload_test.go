package overload

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// The clock jumps by 400 ms in the third second. The pressure is 50 % throughout.
func TestWatchKeepsOnlyDelayedIntervals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		var jump atomic.Int64
		start := time.Now()
		now := func() int64 { return int64(time.Since(start)) + jump.Load() }
		stop := Watch(now, func() time.Duration { return time.Hour + time.Duration(now()/2) })
		time.Sleep(2110 * ms)
		jump.Store(int64(400 * ms))
		time.Sleep(3 * time.Second)
		want := harness.Overload{From: 2e9, To: 3e9, Delay: 400 * ms, Longest: 400 * ms, Pressure: 500 * ms}
		require.Equal(t, []harness.Overload{want}, stop())
	})
}

const sample = "some avg10=1.50 avg60=0.20 avg300=0.00 total=2500\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=7\n"

func TestParsePressure(t *testing.T) {
	require.Equal(t, 2500*time.Microsecond, parsePressure(sample))
	require.Zero(t, parsePressure(""))
	require.Zero(t, parsePressure("full total=7"))
}

func FuzzParsePressure(f *testing.F) {
	f.Add(sample)
	f.Add("some total=9999999999999999")
	f.Fuzz(func(t *testing.T, text string) { require.GreaterOrEqual(t, parsePressure(text), time.Duration(0)) })
}
