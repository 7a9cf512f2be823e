package pictures

import (
	"cmp"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	faultRow    = 20.0
	MostFaults  = 300 // drawn and listed; a page with more helps nobody
	rateHeight  = 110.0
	delayHeight = 80.0
)

// Overview is the picture of the whole run: phases and faults on top, under
// them operations a second and latencies, all on one axis of time.
type Overview struct {
	plot.Frame
	Phases     []phaseMark
	FaultRows  []faultLane
	Bands      []band // behind the charts
	BandTop    float64
	BandHeight float64
	Rate       plot.Chart
	Delay      plot.Chart
	OK         string // paths
	Info, Fail string
	P50, P99   string
	Edges      []float64 // between phases, x
	Marks      []mark
	Kinds      []kindKey
	Unproved   bool // one of the faults is
}

// kindKey is a kind of fault in the legend.
type kindKey struct {
	Name    string
	Pattern int
}

type phaseMark struct {
	X, W, Middle float64
	Name         string
}

// faultLane is a row of faults of one kind that do not overlap.
type faultLane struct {
	Kind string
	Y    float64
	Bars []band
}

// band is a fault on the axis of time.
type band struct {
	X, Y, W float64
	Label   string // "" where there is no room
	Title   string
	Kind    int // which pattern, see pattern
	Proved  bool
}

// mark is where a violation lies.
type mark struct {
	X, Y, W float64
	Label   string
	LabelX  float64
	Before  bool // the label stands before it, for want of room behind it
}

// pattern returns the number of the fill pattern for a fault, or 0 for the plain one. A loss of power
// looks like a kill, and bad links look like a partition, which they never overlap.
func pattern(t harness.Traits) int {
	switch {
	case t.Any(harness.Partitions | harness.ImpairsLinks):
		return 1
	case t.Any(harness.Kills) && !t.Any(harness.Truncates|harness.RollsBack): // those look like other disk faults
		return 2
	case t.Any(harness.Pauses):
		return 3
	case t.Any(harness.SkewsClock | harness.SkewsTimers):
		return 4
	}
	return 0
}

func DrawOverview(run *rundir.Run, t *Timeline, violations []Marked) *Overview {
	h := run.History
	s := plot.NewScale([][2]int64{{0, t.until()}}, plot.Left, plot.Right, 0)
	o := &Overview{Frame: plot.NewFrame()}
	y := 6.0
	if len(h.Phases) > 0 {
		for i, p := range h.Phases {
			x0, x1 := s.X(p.Start), s.X(min(p.End, t.end))
			o.Phases = append(o.Phases, phaseMark{plot.Round1(x0), plot.Round1(max(0, x1-x0)),
				plot.Round1((x0 + x1) / 2), plot.Fit(p.Name, x1-x0)})
			if i > 0 {
				o.Edges = append(o.Edges, plot.Round1(x0))
			}
		}
		y += 22
	}
	y = o.drawFaults(run, s, y)
	y = o.markViolations(violations, s, y)
	o.BandTop = y
	y += 26
	o.Rate = plot.Chart{Left: plot.Left, Right: plot.Right, Top: y, Bottom: y + rateHeight, Title: "operations per second"}
	y += rateHeight + 34
	o.Delay = plot.Chart{Left: plot.Left, Right: plot.Right, Top: y, Bottom: y + delayHeight, Title: "latency of ok operations"}
	y += delayHeight + 4
	o.BandHeight = plot.Round1(y - o.BandTop)
	o.AxisY = y
	o.Ticks = s.TimeTicks(90)
	o.drawRate(t, s)
	o.drawDelay(t, s)
	o.Height = y + 24
	o.Description = fmt.Sprintf("%s over %s, with %s. Phases and faults are at the top, above operations per second "+
		"by outcome and latency quantiles.",
		textfmt.Plural(len(h.Ops), "operation"), textfmt.Span(time.Duration(t.end)), textfmt.Plural(len(h.Faults), "fault"))
	return o
}

// Marked is a violation on the axis of time.
type Marked struct {
	first, last int64 // events of its operations, in nanoseconds
	name        string
}

// markViolations gives each violation a row under the faults, with a bar where
// its operations are. It returns the y below them.
func (o *Overview) markViolations(violations []Marked, s plot.Scale, y float64) float64 {
	for _, v := range violations {
		x0, x1 := s.X(v.first), s.X(v.last)
		m := mark{X: plot.Round1(x0), W: plot.Round1(max(3, x1-x0)), Y: y, Label: v.name}
		m.LabelX = plot.Round1(m.X + m.W + 6)
		if m.Before = m.LabelX+plot.Bold(m.Label) > plot.Right; m.Before {
			m.LabelX = plot.Round1(m.X - 6)
		}
		o.Marks = append(o.Marks, m)
		y += faultRow
	}
	return y
}

// drawFaults fills the rows of faults: a kind has as many rows as it has faults
// at once. It returns the y below them.
func (o *Overview) drawFaults(run *rundir.Run, s plot.Scale, y float64) float64 {
	h, end := run.History, s[len(s)-1].To
	type row struct {
		lane  faultLane
		until int64
	}
	var rows []row
	for i := range h.Faults[:min(len(h.Faults), MostFaults)] {
		f := &h.Faults[i]
		b := faultBand(run, f, s, min(f.End, end))
		o.Bands = append(o.Bands, b)
		o.Unproved = o.Unproved || !b.Proved
		at, last := -1, len(rows) // a further row of a kind goes under its others
		for k := range rows {
			if rows[k].lane.Kind != f.Kind {
				continue
			}
			last = k + 1
			if rows[k].until < f.Start {
				at = k
				break
			}
		}
		if at < 0 {
			at = last
			rows = append(rows[:at], append([]row{{lane: faultLane{Kind: f.Kind}}}, rows[at:]...)...)
		}
		rows[at].lane.Bars = append(rows[at].lane.Bars, b)
		rows[at].until = f.End
	}
	previous := ""
	for _, r := range rows {
		r.lane.Y = y
		if r.lane.Kind == previous {
			r.lane.Kind = ""
		} else {
			previous = r.lane.Kind
			o.Kinds = append(o.Kinds, kindKey{textfmt.Clip(r.lane.Kind, 20), r.lane.Bars[0].Kind})
		}
		r.lane.Kind = textfmt.Clip(r.lane.Kind, 12)
		o.FaultRows = append(o.FaultRows, r.lane)
		y += faultRow
	}
	return y
}

func faultBand(run *rundir.Run, f *history.Fault, s plot.Scale, end int64) band {
	x0, x1 := s.X(f.Start), s.X(end)
	b := band{X: plot.Round1(x0), W: plot.Round1(max(2, x1-x0)), Kind: pattern(run.Account.Traits(f)), Proved: f.Felt().OK}
	label := fmt.Sprintf("#%d", f.ID)
	if !b.Proved {
		label += " !"
	}
	b.Label = cmp.Or(plot.Fit(label+" "+f.Detail, x1-x0), fitGist(label, f, x1-x0))
	b.Title = fmt.Sprintf("%s\n%s\neffect: %s\nhealing: %s",
		story.FaultName(f), story.Between(f.Start, f.End, 3), proofWord(f.Felt()), proofWord(f.Recovery))
	return b
}

// nameFault writes as much of a fault's name on its band as there is room for.
func (b *band) nameFault(f *history.Fault) {
	id := fmt.Sprintf("#%d", f.ID)
	b.Label = cmp.Or(plot.Fit(story.FaultName(f), b.W), plot.Fit(f.Kind+" "+id, b.W), plot.Fit(id, b.W))
}

func proofWord(p history.Proof) string {
	if p.OK {
		return "verified; " + story.ProofText(p)
	}
	return "NOT VERIFIED; " + story.ProofText(p)
}

// drawRate draws the outcomes as stacked steps, without interpolating between bins.
func (o *Overview) drawRate(t *Timeline, s plot.Scale) {
	most := t.most()
	if most == 0 {
		o.Rate.Empty = "no operation was recorded"
		return
	}
	y := o.Rate.Linear(most, 4)
	x := t.edges(s)
	// A layer is drawn only where there is any of it, so that its edge marks
	// every bin that has some.
	layer := func(low, high func(b *bin) int) string {
		var p plot.Path
		has := func(i int) bool { return i < len(t.bins) && high(&t.bins[i]) > low(&t.bins[i]) }
		for from := 0; from < len(t.bins); from++ {
			if !has(from) {
				continue
			}
			to := from
			command := byte('M')
			for ; has(to); to++ {
				v := y(t.perSecond(high(&t.bins[to])))
				p.To(command, x(to), v)
				p.To('L', x(to+1), v)
				command = 'L'
			}
			for i := to - 1; i >= from; i-- {
				v := y(t.perSecond(low(&t.bins[i])))
				p.To('L', x(i+1), v)
				p.To('L', x(i), v)
			}
			p.Close()
			from = to
		}
		return p.String()
	}
	none := func(*bin) int { return 0 }
	ok := func(b *bin) int { return b.OK }
	info := func(b *bin) int { return b.OK + b.Info }
	all := func(b *bin) int { return b.Total() }
	o.OK, o.Info, o.Fail = layer(none, ok), layer(ok, info), layer(info, all)
}

// drawDelay draws the quantiles on a logarithmic axis. A bin without an ok
// operation is a gap.
func (o *Overview) drawDelay(t *Timeline, s plot.Scale) {
	low, high, ok := t.decades()
	if !ok {
		o.Delay.Empty = "no operation succeeded"
		return
	}
	y := o.Delay.Decades(low, high)
	x := t.edges(s)
	line := func(q func(b *bin) int64) string {
		var p plot.Path
		command := byte('M')
		for i := range t.bins {
			v := q(&t.bins[i])
			if v < 0 {
				command = 'M' // The line has a gap.
				continue
			}
			p.To(command, x(i), y(v))
			p.To('L', x(i+1), y(v))
			command = 'L'
		}
		return p.String()
	}
	o.P50, o.P99 = line(func(b *bin) int64 { return b.p50 }), line(func(b *bin) int64 { return b.p99 })
}
