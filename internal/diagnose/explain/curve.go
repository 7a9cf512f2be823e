package explain

import (
	"math"
	"math/bits"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// levels are the values that the chance of failure can have in the model.
var levels = [...]float64{0.01, 0.1, 0.25, 0.4, 0.6, 0.75, 0.9, 0.99}

const top = len(levels) - 1

// belief has a weight for each level.
type belief [len(levels)]float64

func (b *belief) normalize() {
	sum := b.atLeast(0)
	for l := range b {
		b[l] /= sum
	}
}

func (b *belief) atLeast(level int) (p float64) {
	for _, weight := range b[level:] {
		p += weight
	}
	return p
}

func (b *belief) mean() (chance float64) {
	for l, weight := range b {
		chance += weight * levels[l]
	}
	return chance
}

// curve is a Bayesian monotone fit of the chance of failure, on a grid of times.
//
// The chance is a hidden Markov chain that starts at any level, only jumps upward, and ends at the top.
// The forward-backward algorithm gives its distribution at every time, and so the distribution of the
// time at which it crosses a level. Forking at quantiles of that distribution is a bisection that
// recovers from misleading outcomes (M. Horstein, IEEE Trans. Inf. Theory 9, 1963).
type curve struct {
	step   time.Duration
	points []point
	stale  bool // a result has arrived since the last fit
}

// point is one time of the grid.
type point struct {
	runs, failed int
	jump         float64 // the prior probability of a jump since the previous point
	level        belief  // the posterior
}

// maxPoints bounds the size of the grid.
const maxPoints = 4000

// newCurve returns a curve from time 0 to end, without results. It expects about one jump at an
// arbitrary time and one at the start of some fault, since a continuation has only the faults that
// began before its fork.
func newCurve(end time.Duration, faults []history.Fault) *curve {
	c := &curve{step: time.Millisecond, stale: true}
	for i := 0; end/c.step > maxPoints; i++ {
		c.step = c.step * [...]time.Duration{4, 5, 4}[i%3] / 2 // 1, 2, 5, 10, …
	}
	c.points = make([]point, end/c.step+2)
	var starts []int
	for _, f := range faults {
		if 0 <= f.Start && f.Start <= int64(end) {
			starts = append(starts, int(f.Start/int64(c.step))+1)
		}
	}
	for _, i := range starts {
		c.points[i].jump += 1 / float64(len(starts))
	}
	for i := range c.points {
		p := &c.points[i]
		p.jump = -math.Expm1(-p.jump - 1/float64(len(c.points)))
	}
	return c
}

func (c *curve) time(i int) time.Duration { return time.Duration(i) * c.step }

// add records a continuation that forked at point i.
func (c *curve) add(i int, failed bool) {
	c.points[i].runs++
	if failed {
		c.points[i].failed++
	}
	c.stale = true
}

// transition returns the probability of one level after another. Half of all jumps go straight to the top.
func transition(from, to int, jump float64) float64 {
	switch {
	case from == top:
		return 1
	case from == to:
		return 1 - jump
	case to == top:
		return jump * (0.5 + 0.5/float64(top-from))
	}
	return jump * 0.5 / float64(top-from)
}

// weigh multiplies b by the likelihood of the point's results.
func (p *point) weigh(b *belief) {
	if p.runs > 0 {
		var logs belief
		best := math.Inf(-1)
		for l, chance := range levels {
			logs[l] = float64(p.failed)*math.Log(chance) + float64(p.runs-p.failed)*math.Log1p(-chance)
			best = max(best, logs[l])
		}
		for l := range b {
			// The floor keeps every level possible when results contradict a monotone curve.
			b[l] = max(b[l]*math.Exp(logs[l]-best), 1e-100)
		}
	}
	b.normalize()
}

// fit computes the posterior of every point.
func (c *curve) fit() {
	if !c.stale {
		return
	}
	c.stale = false
	past := belief{7, 1, 1, 1, 1, 1, 1, 1} // most failures are rare at the start
	for i := range c.points {
		p := &c.points[i]
		p.level = belief{}
		for from := range levels {
			for to := from; to <= top; to++ {
				p.level[to] += past[from] * transition(from, to, p.jump)
			}
		}
		p.weigh(&p.level)
		past = p.level
	}
	future := belief{top: 1}
	for i := len(c.points) - 1; i >= 0; i-- {
		p := &c.points[i]
		for l := range levels {
			p.level[l] *= future[l]
		}
		p.level.normalize()
		p.weigh(&future)
		var earlier belief
		for from := range levels {
			for to := from; to <= top; to++ {
				earlier[from] += future[to] * transition(from, to, p.jump)
			}
		}
		future = earlier
	}
}

// thresholds returns the levels at which the rise begins and ends: a fifth and seven tenths of the way
// from the initial chance to 1.
func (c *curve) thresholds() (begin, end int) {
	c.fit()
	initial := c.points[0].level.mean()
	level := func(share float64) (l int) {
		for l < top && levels[l] < initial+share*(1-initial) {
			l++
		}
		return l
	}
	return level(0.2), level(0.7)
}

// crossing returns the first point at which the chance has reached a level with probability q.
func (c *curve) crossing(level int, q float64) int {
	c.fit()
	for i := range c.points {
		if c.points[i].level.atLeast(level) >= q {
			return i
		}
	}
	return len(c.points) - 1
}

// doubt is the probability that the rise begins before its window, and also that it ends after it.
const doubt = 0.05

// window returns the last point before the rise, and the first one after it.
func (c *curve) window() (from, to int) {
	begin, end := c.thresholds()
	return max(0, c.crossing(begin, doubt)-1), c.crossing(end, 1-doubt)
}

// next returns the point at which continuation number n should fork. Of every seven, one surveys the
// whole run and two test the edges of the window. The others bisect: they alternate between the two
// ends of the rise, and between the two sides of each.
func (c *curve) next(n int) int {
	switch from, to := c.window(); n % 7 {
	case 0:
		spread := float64(bits.Reverse32(uint32(n/7))) / (1 << 32) // 0, 1/2, 1/4, 3/4, …
		return int(spread * float64(len(c.points)))
	case 4:
		return to
	case 6:
		return from
	}
	level, end := c.thresholds()
	if n&2 != 0 {
		level = end
	}
	_, spread := math.Modf(0.5 + float64(n-1)*math.Phi)
	return max(0, c.crossing(level, 0.1+0.8*spread)-n&1)
}

// settled reports whether further continuations would add little. Each side of the window must have
// at least the given number.
func (c *curve) settled(perSide int) bool {
	if c.failsFromStart() {
		return c.pool(0, len(c.points)-1).Runs >= 2*perSide
	}
	from, to := c.window()
	if c.pool(0, from).Runs < perSide || c.pool(to, len(c.points)-1).Runs < perSide {
		return false
	}
	begin, end := c.thresholds()
	uncertain := func(level int) int { return c.crossing(level, 1-doubt) - c.crossing(level, doubt) }
	return max(uncertain(begin), uncertain(end)) <= (to-from)/10 && c.rise() != nil
}

// failsFromStart reports whether the chance is high at time 0.
func (c *curve) failsFromStart() bool {
	c.fit()
	return c.points[0].level.atLeast(top-2) >= 1-doubt
}
