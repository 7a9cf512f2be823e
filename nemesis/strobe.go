package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// strobe is the variant of a clock fault in which the clock flips between an offset and the
// true time, as with Jepsen's strobe-time.
const strobe = "strobe"

// The bounds of a strobe's period. Each verification takes up to two periods.
const leastPeriod, mostPeriod = time.Millisecond, time.Second

// drawPeriod returns a period that is not round, so that a node whose timer is round does not
// always read the same side.
func drawPeriod(d Draw) time.Duration {
	const least, most = 2 * time.Millisecond, 100 * time.Millisecond
	return d.Between(least, most)
}

func (c *Clock) validateStrobe() error {
	switch {
	case c.Period == 0:
		return nil
	case c.Monotonic || c.Drift != 0:
		return errors.New("a clock fault with a Period cannot have Monotonic or Drift")
	}
	return rangecheck.Range[time.Duration]{Field: "Period", Least: leastPeriod, Most: mostPeriod}.Check(c.Period)
}

// sides counts the correct and the offset readings of a strobing clock.
type sides struct {
	right, wrong int
	// flipped is set if an offset reading followed a correct one. The opposite order also occurs when a fault
	// ends.
	flipped bool
}

// add counts a reading, or rejects one that is neither correct nor at the offset. A reading that is too
// imprecise to decide counts as correct.
func (s *sides) add(got, within, offset time.Duration) error {
	switch within += time.Millisecond; {
	case got.Abs() <= within:
		s.right++
	case (got - offset).Abs() <= within:
		s.wrong++
		s.flipped = s.right > 0
	default:
		return fmt.Errorf("its clock is off by %s, not by %s", textfmt.Span(got), textfmt.Span(offset))
	}
	return nil
}

func (s sides) String() string { return fmt.Sprintf("%d wrong and %d right", s.wrong, s.right) }

// strobeWatch samples one node's clock: by probes, and by the latest of its own readings.
type strobeWatch struct {
	node        int
	offset      time.Duration
	probes, own sides
	felt        []harness.Felt // counters at the last sample; nil if the world has none
}

func (s *strobeWatch) probe(ctx context.Context, w harness.World) error {
	got, within, err := w.ClockOffset(ctx, s.node)
	if err != nil {
		return err
	}
	return s.probes.add(got, within, s.offset)
}

func (s *strobeWatch) sampleOwn(ctx context.Context, w harness.World) (err error) {
	before := s.felt
	s.felt, err = feltBy(ctx, w, []int{s.node})
	if before == nil || s.felt == nil || s.felt[0].ClockReads == before[0].ClockReads {
		return err
	}
	if err := s.own.add(s.felt[0].ClockOffset, 0, s.offset); err != nil {
		return fmt.Errorf("as the node has read it: %w", err)
	}
	return nil
}

// missing returns an error that names the evidence still needed, or nil.
func (s *strobeWatch) missing() error {
	switch {
	case !s.probes.flipped:
		return fmt.Errorf("its clock does not flip: probes found it %s", s.probes)
	case s.felt != nil && !s.own.flipped:
		return fmt.Errorf("has not seen its clock flip, with readings %s: %w", s.own, harness.ErrIdle)
	}
	return nil
}

// strobes verifies that the clocks alternate between the true time and offset. If offset is zero, it verifies
// that they stay correct for more than a period.
func (c *Clock) strobes(ctx context.Context, w harness.World, offset time.Duration) (string, error) {
	evidence := make([]string, len(c.Targets))
	err := c.verifyEach(ctx, w, func(ctx context.Context, i, n int) error {
		s := &strobeWatch{node: n, offset: offset}
		err := s.run(ctx, w, c.Period)
		evidence[i] = s.String()
		return err
	})
	return proved(err, strings.Join(evidence, "; "))
}

func (s *strobeWatch) run(ctx context.Context, w harness.World, period time.Duration) error {
	for began := w.Now(); ; {
		watched := time.Duration(w.Now() - began)
		if err := errors.Join(s.probe(ctx, w), s.sampleOwn(ctx, w)); err != nil {
			return err
		}
		if s.offset == 0 && watched > period {
			return nil
		}
		if err := s.missing(); err == nil || watched > 2*period+feltPatience {
			return err
		}
		if err := w.Sleep(ctx, min(period/3, feltPoll)); err != nil {
			return err
		}
	}
}

func (s *strobeWatch) String() string {
	if s.offset == 0 {
		return fmt.Sprintf("clock of n%d right for a whole period, in %d probes and %d of its own readings",
			s.node, s.probes.right, s.own.right)
	}
	text := fmt.Sprintf("clock of n%d flips by %s: probes %s", s.node, textfmt.Span(s.offset), s.probes)
	if s.felt == nil {
		return text + unseen
	}
	return fmt.Sprintf("%s, a sample of its own readings %s", text, s.own)
}
