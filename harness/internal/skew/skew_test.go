package skew

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// Whatever faults come and go, the monotonic clock never goes back, and a timer fires when
// that clock says so.
func TestMonotonic(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var c Clocks
	for now := int64(0); now < int64(time.Hour); now += r.Int64N(int64(time.Second)) {
		fault := harness.Clock{Offset: time.Duration(r.IntN(2)) * time.Second, Drift: 3*r.Float64() - 0.99, Monotonic: r.IntN(2) == 0}
		if r.IntN(3) == 0 {
			fault = harness.Clock{}
		}
		reading, wall := c.Monotonic(now), fault.Offset
		if fault.Monotonic {
			reading, wall = reading+int64(fault.Offset), 0
		}
		c.Set(now, fault)
		require.Equal(t, reading, c.Monotonic(now))
		require.Equal(t, wall, c.WallOffset(now))
		require.GreaterOrEqual(t, c.Monotonic(now+1), reading)

		due := reading + r.Int64N(int64(time.Minute))
		require.GreaterOrEqual(t, c.Monotonic(c.When(due)), due)
		require.Less(t, c.Monotonic(c.When(due)-int64(time.Microsecond)), due)
		require.LessOrEqual(t, c.When(reading-1), now)
		require.Equal(t, int64(Never), c.When(Never))
	}
}

func TestStrobe(t *testing.T) {
	var c Clocks
	c.Set(5, harness.Clock{Offset: -time.Second, Period: 10})
	for now, want := range map[int64]time.Duration{5: -time.Second, 14: -time.Second, 15: 0, 24: 0, 25: -time.Second} {
		require.Equal(t, want, c.WallOffset(now), now)
		require.Equal(t, now, c.Monotonic(now))
	}
}
