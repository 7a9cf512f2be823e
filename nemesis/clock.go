package nemesis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Clock skews the wall clocks or the monotonic clocks of nodes.
type Clock struct {
	Targets []int
	Offset  time.Duration
	Drift   float64 // +0.01 gains 1 %
	// Period, if non-zero, is how often the clock alternates between Offset and the true time.
	Period time.Duration `json:",omitempty"`
	// Monotonic selects the monotonic clock, which drives timers.
	Monotonic bool `json:",omitempty"`

	// A drift began between these two times of the world's clock.
	began, inForce int64
	// For monotonic clocks: the nodes' readings before the fault, and the time of healing.
	before []harness.Felt
	healed int64
	// For wall clocks: how often each target had read its clock when the fault was first verified.
	reads []*uint64
	// scripted means that the nodes may get no further request, so earlier readings count in every world.
	scripted bool
}

// driftWatch is how long a drift accumulates before it is measured.
const driftWatch = 300 * time.Millisecond

// The amounts that an entry may give.
var (
	clockOffset = nonZero(Duration("OFFSET", -rangecheck.Longest, rangecheck.Longest), leastOffset)
	timerOffset = Duration("OFFSET", leastOffset, rangecheck.Longest)
	clockDrift  = nonZero(Percent("RATE", -0.99, 100), 0.01)
	clockPeriod = Duration("period=PERIOD", leastPeriod, mostPeriod)
)

// leastOffset is the smallest offset that verification can distinguish from zero.
const leastOffset = 2 * time.Millisecond

// nonZero rejects amounts whose magnitude is less than least.
func nonZero[T time.Duration | float64](a Amount[T], least T) Amount[T] {
	return NewAmount(a.forms[0], func(text string) (T, error) {
		v, err := a.parse(text)
		if err == nil && max(v, -v) < least {
			err = fmt.Errorf("%s is too small to distinguish from a correct clock", text)
		}
		return v, err
	})
}

var clockKind = Kind{
	Name:      "clock",
	synonym:   "skew",
	Doc:       "make wall clocks or timers jump or drift",
	Variants:  []string{"jump", "drift", strobe, timerJump, timerDrift},
	OnlyNamed: []string{strobe, timerJump, timerDrift},
	Options: []Option{
		Target, clockOffset.For("jump", strobe), timerOffset.For(timerJump), clockDrift.For("drift", timerDrift),
		clockPeriod.For(strobe),
	},
	Needs:         harness.CanClock,
	VariantNeeds:  map[string]harness.Capability{timerJump: harness.CanSkewTimers, timerDrift: harness.CanSkewTimers},
	Traits:        harness.SkewsClock,
	VariantTraits: map[string]harness.Traits{timerJump: harness.SkewsTimers, timerDrift: harness.SkewsTimers},
	On:            Process,
	InAll:         true,
	Draw:          drawClock,
	New:           func() harness.Fault { return &Clock{} },
	move:          mover(func(f *Clock, nodes []int) { f.Targets = nodes }),
}

func drawClock(d Draw) harness.Fault {
	targets := d.Pick(1 + d.Rand.IntN(max(minority(d.Size), 1)))
	if d.Target() != "" {
		targets = d.Targets()
	}
	if targets == nil {
		return nil
	}
	c := &Clock{Targets: targets, Monotonic: d.Variant == timerJump || d.Variant == timerDrift}
	sign := 1
	if d.Rand.IntN(2) == 0 && d.Variant != timerJump {
		sign = -1
	}
	// Most faults are jumps, as a wrong NTP server or an operator causes them. A drift of a few percent takes
	// minutes to reach the same offset.
	if d.Variant == "drift" || d.Variant == timerDrift || d.Variant == "" && d.Rand.IntN(4) == 0 {
		c.Drift = clockDrift.Or(d, float64(sign)*(0.2+0.6*d.Rand.Float64()))
	} else {
		c.Offset = clockOffset.Or(d, time.Duration(sign)*d.Between(200*time.Millisecond, 5*time.Second))
	}
	if d.Variant == strobe {
		c.Period = clockPeriod.Or(d, drawPeriod(d))
	}
	return c
}

// Kind implements harness.Fault.
func (c *Clock) Kind() string { return clockKind.Name }

// Variant returns the variant, such as "jump" or "drift".
func (c *Clock) Variant() string {
	switch {
	case c.Monotonic && c.Drift != 0:
		return timerDrift
	case c.Monotonic:
		return timerJump
	case c.Period != 0:
		return strobe
	case c.Drift != 0:
		return "drift"
	}
	return "jump"
}

func (c *Clock) String() string {
	whose := nodeList(c.Targets)
	if c.Monotonic {
		whose += " timers"
	}
	if c.Drift != 0 {
		return fmt.Sprintf("%s drift %+.1f %%", whose, 100*c.Drift)
	}
	sign := ""
	if c.Offset > 0 {
		sign = "+"
	}
	if c.Period != 0 {
		return fmt.Sprintf("%s strobe %s%s every %s", whose, sign, textfmt.Span(c.Offset), textfmt.Span(c.Period))
	}
	return whose + " " + sign + textfmt.Span(c.Offset)
}

// Nodes implements harness.Fault.
func (c *Clock) Nodes() []int { return c.Targets }

// Apply implements harness.Fault.
func (c *Clock) Apply(ctx context.Context, w harness.World, lease time.Duration) (err error) {
	if c.Monotonic {
		if c.before, err = feltBy(ctx, w, c.Targets); err != nil {
			return err
		}
	}
	c.began, c.reads = w.Now(), make([]*uint64, len(c.Targets))
	err = each(ctx, w, c.Targets, func(ctx context.Context, i, n int) error {
		clock := harness.Clock{Offset: c.Offset, Drift: c.Drift, Period: c.Period, Monotonic: c.Monotonic}
		return w.SetClock(ctx, n, clock, lease)
	})
	c.inForce = w.Now()
	return err
}

// ProveApplied reads the nodes' clocks through their processes.
func (c *Clock) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	if c.Drift != 0 {
		if err := w.Sleep(ctx, driftWatch); err != nil {
			return "", err
		}
	}
	if c.Monotonic {
		return c.timers(ctx, w, history.Never)
	}
	return c.compare(ctx, w, harness.Clock{Offset: c.Offset, Drift: c.Drift}, false)
}

// ProveInForce reads the clocks again and waits until each node has read its own clock.
func (c *Clock) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	if c.Monotonic {
		return c.timers(ctx, w, history.Never)
	}
	return c.compare(ctx, w, harness.Clock{Offset: c.Offset, Drift: c.Drift}, true)
}

// Heal implements harness.Fault.
func (c *Clock) Heal(ctx context.Context, w harness.World) error {
	c.healed = w.Now()
	return each(ctx, w, c.Targets, func(ctx context.Context, i, n int) error {
		return w.SetClock(ctx, n, harness.Clock{}, 0)
	})
}

// ProveHealed verifies that wall clocks are correct, or that monotonic clocks run at the true rate.
func (c *Clock) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	if c.Monotonic {
		if err := w.Sleep(ctx, feltWatch); err != nil { // a remaining drift is measurable by then
			return "", err
		}
		return c.timers(ctx, w, c.healed)
	}
	return c.compare(ctx, w, harness.Clock{}, false)
}

// compare checks each clock against the requested offset, both by a probe and by the node's own reading. If
// felt is set, the node must have read its clock.
func (c *Clock) compare(ctx context.Context, w harness.World, asked harness.Clock, felt bool) (string, error) {
	if c.Period != 0 {
		return c.strobes(ctx, w, asked.Offset)
	}
	evidence := make([]string, len(c.Targets))
	err := c.verifyEach(ctx, w, func(ctx context.Context, i, n int) error {
		before := w.Now()
		got, within, err := w.ClockOffset(ctx, n)
		if err == nil {
			err = c.fits(asked, got, within, before, w.Now())
		}
		if err != nil {
			return err
		}
		own, err := c.own(ctx, w, i, asked, felt)
		evidence[i] = fmt.Sprintf("clock of n%d observed off by %s (±%s)%s",
			n, textfmt.Span(got), textfmt.Span(within), own)
		return err
	})
	return proved(err, strings.Join(evidence, "; "))
}

// ownReading is how long a node may take to read its clock.
const ownReading = time.Second

// own waits until target i itself reads its clock. A node may do so only for requests, which another fault may
// block, so an earlier reading during the fault counts too. It does not in a simulated world, where the evidence is
// part of the history that a saved plan must reproduce.
func (c *Clock) own(ctx context.Context, w harness.World, i int, asked harness.Clock, must bool) (string, error) {
	n, before := c.Targets[i], w.Now()
	first, err := feltBy(ctx, w, []int{n})
	if err != nil || first == nil {
		return "", err // the probe went through the node's process too
	}
	readEarlier := c.noteReads(i, first[0].ClockReads)
	now, wait := first, feltWatch
	if must && !(c.scripted && readEarlier) {
		wait = ownReading
	}
	err = watch(ctx, w, wait, func() (bool, error) {
		now, err = feltBy(ctx, w, []int{n})
		return err != nil || now[0].ClockReads > first[0].ClockReads, err
	})
	switch {
	case err != nil:
		return "", err
	case now[0].ClockReads > first[0].ClockReads:
		if err := c.fits(asked, now[0].ClockOffset, 0, before, w.Now()); err != nil {
			return "", fmt.Errorf("as the node has read it: %w", err)
		}
		return ", as it reads it itself", nil
	case must && readEarlier && (c.scripted || !w.Cooperative()):
		if err := c.fits(asked, now[0].ClockOffset, 0, c.inForce+int64(driftWatch), before); err != nil {
			return "", fmt.Errorf("as the node has read it: %w", err)
		}
		return ", as it read it itself earlier in the fault", nil
	case must:
		return "", fmt.Errorf("has not read its clock for %s: %w", textfmt.Span(wait), harness.ErrIdle)
	}
	return "", nil
}

// noteReads records the first count of target i's readings, and reports whether a later count is higher.
func (c *Clock) noteReads(i int, count uint64) (grown bool) {
	if i >= len(c.reads) { // the fault was not applied
		return false
	}
	if c.reads[i] == nil {
		c.reads[i] = &count
	}
	return count > *c.reads[i]
}

// verifyEach verifies all targets. Its error wraps [harness.ErrIdle] only if no target failed for another reason.
func (c *Clock) verifyEach(ctx context.Context, w harness.World, verify func(context.Context, int, int) error) error {
	var failed atomic.Bool
	err := each(ctx, w, c.Targets, func(ctx context.Context, i, n int) error {
		err := verify(ctx, i, n)
		if err != nil && !errors.Is(err, harness.ErrIdle) {
			failed.Store(true)
		}
		return err
	})
	if failed.Load() && errors.Is(err, harness.ErrIdle) {
		return errors.New(err.Error())
	}
	return err
}

// fits returns an error unless a clock had the requested offset at some time between after and until. For a
// drift, that offset depends on the exact start. A reading is only as precise as its round trip, and one that
// cannot distinguish the fault from a correct clock is rejected.
func (c *Clock) fits(asked harness.Clock, got, within time.Duration, after, until int64) error {
	drifted := func(since, until int64) time.Duration {
		return asked.Offset + time.Duration(asked.Drift*float64(until-since))
	}
	least, most := drifted(c.inForce, after), drifted(c.began, until)
	lo, hi := min(least, most)-within-time.Millisecond, max(least, most)+within+time.Millisecond
	switch {
	case got < lo || got > hi:
		return fmt.Errorf("its clock is off by %s (±%s), which is %s from what it should be",
			textfmt.Span(got), textfmt.Span(within), textfmt.Span(max(min(least, most)-got, got-max(least, most))))
	case asked != harness.Clock{} && lo <= 0 && hi >= 0:
		return fmt.Errorf("reading its clock took too long (±%s) to tell an offset of %s from none",
			textfmt.Span(within), textfmt.Span(least))
	}
	return nil
}

// Validate returns an error if the fields of a stored fault are invalid.
func (c *Clock) Validate() error {
	if c.Offset == 0 && c.Drift == 0 {
		return errors.New("a clock fault needs a non-zero Offset or Drift")
	}
	if c.Monotonic && c.Offset < 0 {
		return errors.New("a monotonic clock cannot jump back: Offset must not be negative")
	}
	return rangecheck.First(
		c.validateStrobe(),
		rangecheck.Range[time.Duration]{
			Field: "Offset", Least: -rangecheck.Longest, Most: rangecheck.Longest,
		}.Check(c.Offset),
		rangecheck.Range[float64]{Field: "Drift", Least: -0.99, Most: 100}.Check(c.Drift),
	)
}
