// Package moment chooses when simulated machines lose power. Storage bugs tend to appear when power
// fails during a sync, and syncs are so short that a uniformly random time rarely hits one.
package moment

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
	"github.com/assay-chaos/assay/harness/internal/random"
)

// Moments chooses a sequence of moments from the seed of the run.
type Moments struct{ rand rand.PCG }

// forMoments separates this stream of random numbers from those of the worlds, which count
// their purposes from one.
const forMoments = ^uint64(0)

// New returns the moments of a run.
func New(seed uint64) Moments { return Moments{random.Stream(seed, forMoments, 0, 0)} }

const (
	// Poll every 0.5 ms on average for 50 ms, which is long enough for a lightly loaded store to sync again.
	looks = 100
	apart = time.Millisecond
)

// Await returns when the power should fail. For LoseAny that is either immediately or, with equal probability, when
// syncing reports true. Other losses wait until exposed reports that data would be lost. All waits are bounded.
func (m *Moments) Await(ctx context.Context, world harness.Executor, loss harness.PowerLoss, syncing, exposed func() bool) error {
	if err := loss.Validate(); err != nil {
		return err
	}
	if _, reorders := loss.Reorders(); reorders {
		if err := m.linger(ctx, world, exposed); err != nil {
			return err
		}
	}
	switch {
	case loss == harness.LoseAny && !m.Toss():
		return m.look(ctx, world, looks, syncing)
	case loss != harness.LoseAny && !exposed():
		return m.look(ctx, world, int(outage.Patience/(apart/2)), exposed)
	}
	return nil
}

// linger waits until a loss would drop data, and then lets the nodes continue for a while.
func (m *Moments) linger(ctx context.Context, world harness.Executor, exposed func() bool) error {
	if err := m.look(ctx, world, int(outage.ReorderPatience/(apart/2)), exposed); err != nil || !exposed() {
		return err
	}
	return world.Sleep(ctx, outage.Linger(func(n int) int { return random.UpTo(&m.rand, n) }))
}

// Toss reports true half of the time.
func (m *Moments) Toss() bool { return random.Chance(&m.rand, 0.5) }

func (m *Moments) look(ctx context.Context, world harness.Executor, looks int, due func() bool) error {
	for range looks {
		if err := world.Sleep(ctx, time.Duration(random.UpTo(&m.rand, int(apart)))); err != nil {
			return err
		}
		if due() {
			break
		}
	}
	return nil
}
