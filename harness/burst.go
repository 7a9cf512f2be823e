package harness

import (
	"context"
	"sync/atomic"
	"time"
)

// The timing of bursts; see [Test.Burst].
const (
	BurstLength = 200 * time.Millisecond
	// burstLead is how long a burst precedes its fault, so that the fault meets operations in flight.
	burstLead = 50 * time.Millisecond
	// burstPoll is the interval at which the load checks whether a fault's task has started a burst.
	burstPoll = int64(10 * time.Millisecond)
)

// bursts is the state of Test.Burst.
type bursts struct {
	factor float64
	until  atomic.Int64 // the end of the latest burst
}

func (b *bursts) enabled() bool { return b.factor > 1 }

// begin starts a burst, or extends the current one.
func (b *bursts) begin(now int64) { b.until.Store(now + int64(BurstLength)) }

// at returns the factor of the rate at a time, or 0 outside a burst.
func (b *bursts) at(now int64) float64 {
	if b.enabled() && now < b.until.Load() {
		return b.factor
	}
	return 0
}

// burstBeforeFault starts a burst, and returns when the fault is due.
func (t *timetable) burstBeforeFault(ctx context.Context) error {
	if !t.bursts.enabled() {
		return nil
	}
	t.bursts.begin(t.now())
	return t.world.Sleep(ctx, burstLead)
}
