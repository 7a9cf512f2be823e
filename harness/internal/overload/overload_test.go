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
		stop := Watch(now, func() CPU { return CPU{Pressure: time.Hour + time.Duration(now()/2)} }, nil)
		time.Sleep(2110 * ms)
		jump.Store(int64(400 * ms))
		time.Sleep(3 * time.Second)
		want := harness.Overload{From: 2e9, To: 3e9, Delay: 400 * ms, Longest: 400 * ms, Pressure: 500 * ms}
		require.Equal(t, []harness.Overload{want}, stop())
	})
}

func TestWatchMeasuresContention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		stop := Watch(func() int64 { return int64(time.Since(start)) },
			func() CPU { return CPU{Pressure: time.Hour + time.Since(start), Count: 2, Runnable: 10} }, nil)
		time.Sleep(1500 * time.Millisecond)
		require.Equal(t, harness.Overload{To: 1e9, Pressure: 1e9, Contention: 8e8}, stop()[0])
	})
}

const (
	pressure = "some avg10=1.50 avg60=0.20 avg300=0.00 total=2500\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=7\n"
	stat     = "cpu  4 0 2\ncpu0 2 0 1\ncpu1 2 0 1\nctxt 90\nprocs_running 7\nprocs_blocked 1\n"
)

func TestParseCPU(t *testing.T) {
	require.Equal(t, CPU{Pressure: 2500 * time.Microsecond, Count: 2, Runnable: 7}, parseCPU(pressure, stat))
	require.Zero(t, parseCPU("", ""))
	require.Zero(t, parseCPU("full total=7", "procs_running many"))
}

func FuzzParseCPU(f *testing.F) {
	f.Add(pressure, stat)
	f.Add("some total=9999999999999999", "")
	f.Fuzz(func(t *testing.T, pressure, stat string) {
		require.GreaterOrEqual(t, parseCPU(pressure, stat).Pressure, time.Duration(0))
	})
}
