package pictures

import (
	"fmt"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// ChanceCurve is the chance of failure by the time of a fork.
type ChanceCurve struct {
	plot.Frame
	Chart  *plot.Chart
	Bands  []band
	Ranges []chanceRange
	Fit    string // a path
	Window *chanceRange
}

// chanceRange is a rectangle: the times and the interval of pooled continuations, or the window.
type chanceRange struct {
	X, Y, W, H float64
	Rate       float64 // the y of the observed share
	Title      string
}

// DrawChance draws the curve of a run's explanation.
func DrawChance(run *rundir.Run, rows []story.CurveRow) *ChanceCurve {
	e, h := run.Explanation, run.History
	end := max(1, h.End())
	if e.Horizon > 0 {
		end = int64(e.Horizon)
	}
	s := plot.NewScale([][2]int64{{0, end}}, plot.Left, plot.Right, 0)
	const top, height = 26.0, 160.0
	p := &ChanceCurve{Frame: plot.NewFrame()}
	p.Ticks, p.AxisY, p.Height = s.TimeTicks(90), top+height, top+height+30
	p.Description = "The chance of failure by the time of the fork. The table below has the same numbers."
	p.Chart = &plot.Chart{Left: plot.Left, Right: plot.Right, Top: top, Bottom: top + height,
		Title: "continuations that fail, in %, by the time of their fork"}
	percent := p.Chart.Linear(100, 5)
	y := func(chance float64) float64 { return plot.Round1(percent(100 * chance)) }
	between := func(from, to int64, low, high float64) chanceRange {
		const narrowest = 3
		x, width := s.X(from), s.X(to)-s.X(from)
		if width < narrowest {
			x, width = x-(narrowest-width)/2, narrowest
		}
		return chanceRange{X: plot.Round1(x), W: plot.Round1(width), Y: y(high), H: plot.Round1(y(low) - y(high))}
	}
	for i := range h.Faults[:min(len(h.Faults), MostFaults)] {
		if f := &h.Faults[i]; f.Start < end {
			p.Bands = append(p.Bands, faultBand(run, f, s, min(f.End, end)))
		}
	}
	for _, c := range rows {
		r := between(int64(c.From), int64(c.To), c.Low, c.High)
		r.Rate, r.Title = y(float64(c.Failed)/float64(c.Runs)), fmt.Sprintf("fork at %s\n%s failed (%s)", c.When, c.Count, c.Interval)
		p.Ranges = append(p.Ranges, r)
	}
	var fit plot.Path
	command := byte('M')
	for _, c := range e.Points {
		fit.To(command, s.X(int64(c.To)), y(c.Fit))
		command = 'L'
	}
	p.Fit = fit.String()
	if w := e.Window; w != nil {
		r := between(int64(w.From), int64(w.To), 0, 1)
		p.Window = &r
	}
	return p
}
