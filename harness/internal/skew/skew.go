// Package skew computes the readings of a simulated machine's wall and monotonic clocks under a
// clock fault, and when its timers fire. Times are nanoseconds since the world started.
package skew

import (
	"math"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Never is the time of a timer that does not fire.
const Never = math.MaxInt64

// Clocks are a wall clock and a monotonic clock. In the zero value both are right.
type Clocks struct {
	since           int64 // when they were last set
	wall, monotonic deviation
	period          int64 // of a wall clock that strobes
}

// deviation is how far a clock was ahead when it was set, and how fast that grows.
type deviation struct {
	offset int64
	drift  float64
}

func (d deviation) after(elapsed int64) int64 {
	if d.drift == 0 {
		return d.offset
	}
	return d.offset + int64(float64(elapsed)*d.drift)
}

// Set replaces the fault that is in force. The monotonic clock keeps what it has gained or
// lost.
func (c *Clocks) Set(now int64, fault harness.Clock) {
	*c = Clocks{since: now, period: int64(fault.Period), monotonic: deviation{offset: c.Monotonic(now) - now}}
	wrong := &c.wall
	if fault.Monotonic {
		wrong = &c.monotonic
	}
	wrong.offset += int64(fault.Offset)
	wrong.drift = fault.Drift
}

// Retimes reports whether setting a fault would change when timers fire.
func (c *Clocks) Retimes(fault harness.Clock) bool { return fault.Monotonic || c.monotonic.drift != 0 }

// WallOffset returns how far the wall clock is from the true time.
func (c *Clocks) WallOffset(now int64) time.Duration {
	if c.period != 0 && (now-c.since)/c.period%2 != 0 {
		return 0
	}
	return time.Duration(c.wall.after(now - c.since))
}

// Monotonic returns what the monotonic clock shows.
func (c *Clocks) Monotonic(now int64) int64 { return now + c.monotonic.after(now-c.since) }

// When returns the time at which the monotonic clock reaches a reading, unless it is set
// before then. For a reading that it has passed, that is a time in the past.
func (c *Clocks) When(reading int64) int64 {
	if c.monotonic == (deviation{}) {
		return reading
	}
	return c.whenSkewed(reading)
}

func (c *Clocks) whenSkewed(reading int64) int64 {
	const far = 1 << 61 // no run gets there, and sums below it do not overflow
	wait := float64(max(0, reading-c.Monotonic(c.since))) / (1 + c.monotonic.drift)
	if reading > far || wait > far {
		return Never
	}
	at := c.since + int64(wait)
	for c.Monotonic(at) < reading { // rounding must not let a timer fire early
		at++
	}
	return at
}
