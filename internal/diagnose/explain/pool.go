package explain

import (
	"math"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/results/rundir"
)

// pool counts the continuations of the points from first to last. Its times are those of the
// outermost forks among them.
func (c *curve) pool(first, last int) (sum rundir.Chance) {
	c.fit()
	for i := first; i <= last; i++ {
		if p := &c.points[i]; p.runs > 0 {
			sum = merge(sum, rundir.Chance{From: c.time(i), To: c.time(i), Runs: p.runs, Failed: p.failed, Fit: min(1, p.level.mean())})
		}
	}
	return sum
}

// merge pools a, which may be empty, with the later b.
func merge(a, b rundir.Chance) rundir.Chance {
	if a.Runs > 0 {
		b.From, b.Runs, b.Failed = a.From, a.Runs+b.Runs, a.Failed+b.Failed
	}
	b.Low, b.High = verdict.Wilson(b.Failed, b.Runs)
	return b
}

// rise returns the window, or nil unless the continuations on its two sides clearly differ. The model
// always has a window, because it assumes that the chance ends at the top. If the end of that window has
// too few continuations, rise returns the part of it that they support.
func (c *curve) rise() *rundir.Rise {
	from, _ := c.window()
	before := c.pool(0, from)
	if c.failsFromStart() || before.Runs == 0 {
		return nil
	}
	begin, end := c.thresholds()
	for level := end; level >= begin; level-- {
		to := c.crossing(level, 1-doubt)
		if after := c.pool(to, len(c.points)-1); after.Runs > 0 && after.Low > before.High {
			return &rundir.Rise{From: c.time(from), To: c.time(to), Before: before, After: after}
		}
	}
	return nil
}

// chances returns the chance at each point that has continuations.
func (c *curve) chances() []rundir.Chance {
	all := []rundir.Chance{}
	for i := range c.points {
		if c.points[i].runs > 0 {
			all = append(all, c.pool(i, i))
		}
	}
	return all
}

const (
	maxRows = 8
	// minLoss is the least loss of log-likelihood at which two ranges are shown apart: that of a
	// likelihood-ratio test at 5 %.
	minLoss = 1.92
)

// summarize pools neighbouring points that do not clearly differ, but never across an end of the window,
// which may be nil.
func summarize(points []rundir.Chance, w *rundir.Rise) []rundir.Chance {
	rows := slices.Clone(points)
	for {
		best, least := -1, math.Inf(1)
		for i := range len(rows) - 1 {
			a, b := rows[i], rows[i+1]
			if w != nil && (a.To <= w.From && w.From < b.From || a.To < w.To && w.To <= b.From) {
				continue
			}
			if loss := logLikelihood(a) + logLikelihood(b) - logLikelihood(merge(a, b)); loss < least {
				best, least = i, loss
			}
		}
		if best < 0 || len(rows) <= maxRows && least >= minLoss {
			return rows
		}
		rows = slices.Replace(rows, best, best+2, merge(rows[best], rows[best+1]))
	}
}

// logLikelihood returns that of the counts at their own rate.
func logLikelihood(c rundir.Chance) (sum float64) {
	for _, k := range []int{c.Failed, c.Runs - c.Failed} {
		if k > 0 {
			sum += float64(k) * math.Log(float64(k)/float64(c.Runs))
		}
	}
	return sum
}
