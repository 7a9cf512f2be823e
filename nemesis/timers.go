package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The variants of a [Clock] that act on the monotonic clock.
const (
	timerJump  = "timer-jump"
	timerDrift = "timer-drift"
)

// timers verifies a fault of monotonic clocks; ended is when it was healed, if it was. A monotonic clock has
// no reference time and retains the effects of earlier faults, so each node's next reading is compared with
// its last one before the fault.
func (c *Clock) timers(ctx context.Context, w harness.World, ended int64) (string, error) {
	if c.before == nil {
		return "", errors.New("what the nodes read of their monotonic clocks before is not known")
	}
	evidence := make([]string, len(c.Targets))
	err := each(ctx, w, c.Targets, func(ctx context.Context, i, n int) error {
		felt, err := nextMonotonic(ctx, w, n)
		if err != nil {
			return err
		}
		got := felt.MonotonicLead - c.before[i].MonotonicLead
		want := c.Offset + time.Duration(c.Drift*float64(min(felt.MonotonicAt, ended)-c.began))
		if slack := time.Duration(float64(time.Millisecond) * max(1, c.Drift)); (got - want).Abs() > slack {
			return fmt.Errorf("its monotonic clock has gained %s as it reads it, and not %s",
				textfmt.Span(got), textfmt.Span(want))
		}
		evidence[i] = fmt.Sprintf("monotonic clock of n%d has gained %s, as it reads it itself", n, textfmt.Span(got))
		if felt.MonotonicAt > ended {
			evidence[i] += ", and goes at the true rate"
		}
		return nil
	})
	return proved(err, strings.Join(evidence, "; "))
}

// nextMonotonic waits until a node reads its monotonic clock.
func nextMonotonic(ctx context.Context, w harness.World, node int) (harness.Felt, error) {
	felt, err := w.Felt(ctx, node)
	if err != nil {
		return felt, err
	}
	last := felt.MonotonicAt
	err = watch(ctx, w, feltPatience, func() (bool, error) {
		felt, err = w.Felt(ctx, node)
		return felt.MonotonicAt > last, err
	})
	if err == nil && felt.MonotonicAt == last {
		err = fmt.Errorf("has not read its monotonic clock for %s: it did not notice", textfmt.Span(feltPatience))
	}
	return felt, err
}
