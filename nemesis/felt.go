package nemesis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A proof rests on what the system itself met: its own messages, syncs and readings of
// the clock. Probes are there too, because they answer at once and in every world; but
// they may take another way than the system, and find a fault that it never met, or
// none where there is one. So
//
//   - what the system met must never contradict a fault, from when it was applied to
//     just before it is healed;
//   - by then it must have met something. A fault that nobody noticed tested nothing.
//
// Where the world cannot see any of this, the probes stand, and the evidence says so.

const (
	// feltPoll is the interval at which a node's counters are polled.
	feltPoll = 10 * time.Millisecond
	// feltWatch bounds the wait for an effect that a later step checks again.
	feltWatch = 100 * time.Millisecond
	// feltPatience bounds the wait for an effect that no probe can verify.
	feltPatience = 3 * time.Second
)

// unseen is appended to evidence that comes only from probes.
const unseen = " (verified by probes only: this world cannot observe the system's own activity)"

// feltBy returns the counters of the nodes, or nil if this world has none.
func feltBy(ctx context.Context, w harness.World, nodes []int) ([]harness.Felt, error) {
	all := make([]harness.Felt, len(nodes))
	for i, n := range nodes {
		f, err := w.Felt(ctx, n)
		if errors.Is(err, errors.ErrUnsupported) {
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("reading the fault counters of node %d: %w", n, err)
		}
		all[i] = f
	}
	return all, nil
}

// watch polls f until it returns true or an error, or until d has passed.
func watch(ctx context.Context, w harness.World, d time.Duration, f func() (bool, error)) error {
	for end := w.Now() + int64(d); ; {
		enough, err := f()
		if enough || err != nil || w.Now() >= end {
			return err
		}
		if err := w.Sleep(ctx, feltPoll); err != nil {
			return err
		}
	}
}
