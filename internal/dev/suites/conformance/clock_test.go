package conformance

import (
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/suites/conformance/witness"
	"github.com/assay-chaos/assay/nemesis"
)

// accuracy is how far a clock may be from what was asked for, beside the round trip of its reading.
const accuracy = time.Millisecond

// reading is one of a witness's clocks.
type reading struct {
	witness.Reply
	at     time.Time     // by the true clock
	within time.Duration // either way
}

// readClocks reads a node's clocks with a round trip that is too short to hide a fault.
func (s *scene) readClocks(node int) (r reading) {
	s.eventually(func() error {
		before := s.now()
		r.Reply = s.tell(node, look)
		trip := s.now().Sub(before)
		r.at, r.within = before.Add(trip/2), trip/2+accuracy
		return unless(trip < prompt, "n%d took %v to answer", node, trip)
	})
	return r
}

// offset returns how far the wall clock was ahead.
func (r reading) offset() time.Duration { return time.Unix(0, r.Wall).Sub(r.at) }

// gain returns what the monotonic clock has gained since an earlier reading.
func (r reading) gain(since reading) time.Duration {
	return r.Monotonic - since.Monotonic - r.at.Sub(since.at)
}

func (s *scene) requireNear(want, got, within time.Duration, what string) {
	require.LessOrEqual(s, (got - want).Abs(), within, "%s: %v, and not %v", what, got, want)
}

// requireRates requires that the clocks of nodes gain so much, and returns their last readings.
func (s *scene) requireRates(nodes []int, wall, monotonic float64) (last []reading) {
	var first []reading
	for _, node := range nodes {
		first = append(first, s.readClocks(node))
	}
	s.pass(quiet)
	for i, node := range nodes {
		a, b := first[i], s.readClocks(node)
		passed, within := float64(b.at.Sub(a.at)), 2*(a.within+b.within) // a clock is at most twice as fast
		s.requireNear(time.Duration(wall*passed), b.offset()-a.offset(), within, "gain of the wall clock")
		s.requireNear(time.Duration(monotonic*passed), b.gain(a), within, "gain of the monotonic clock")
		if s.world.Cooperative() {
			require.InDelta(s, (1+monotonic)*passed/float64(witness.Period), b.Ticks-a.Ticks, 1.5, "timers that fired")
		}
		last = append(last, b)
	}
	return last
}

// requireOffset requires that the wall clock was so far ahead at each reading.
func (s *scene) requireOffset(want time.Duration, readings []reading) {
	for _, r := range readings {
		s.requireNear(want, r.offset(), r.within, "offset of the wall clock")
	}
}

func (s *scene) requireTrueClocks(nodes []int) { s.requireOffset(0, s.requireRates(nodes, 0, 0)) }

// onWrongClocks calls feel under a fault. The clocks of the other nodes must be true, and
// the monotonic clocks of its own must jump by so much, if they do not drift.
func (s *scene) onWrongClocks(f *nemesis.Clock, leap time.Duration, feel func()) {
	before := s.readClocks(f.Targets[0])
	s.under(f, func() {
		feel()
		s.requireTrueClocks(without(s.members, f.Targets))
	})
	if after := s.readClocks(f.Targets[0]); !f.Monotonic || f.Drift == 0 {
		s.requireNear(leap, after.gain(before), before.within+after.within, "gain of the monotonic clock")
	}
}

// jump: the wall clock is off by Offset, and goes at the true rate.
func jump(s *scene, f *nemesis.Clock) {
	s.onWrongClocks(f, 0, func() { s.requireOffset(f.Offset, s.requireRates(f.Targets, 0, 0)) })
}

// drift: the wall clock gains Drift, and timers do not.
func drift(s *scene, f *nemesis.Clock) {
	s.onWrongClocks(f, 0, func() { s.requireRates(f.Targets, f.Drift, 0) })
}

// timers: the monotonic clock keeps Offset, or gains Drift with its timers. The wall clock is true.
func timers(s *scene, f *nemesis.Clock) {
	s.onWrongClocks(f, f.Offset, func() { s.requireOffset(0, s.requireRates(f.Targets, 0, f.Drift)) })
}

// strobe: the wall clock is now off by Offset and now true, and never anything else.
func strobe(s *scene, f *nemesis.Clock) {
	s.onWrongClocks(f, 0, func() {
		for _, wrong := range []bool{true, false, true, false} {
			s.eventually(func() error {
				r := s.readClocks(f.Targets[0])
				off := r.offset().Abs() > r.within
				if off {
					s.requireOffset(f.Offset, []reading{r})
				}
				return unless(off == wrong, "the clock stays off by %v", r.offset())
			})
		}
	})
}
