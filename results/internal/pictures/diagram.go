package pictures

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Diagram is a picture of the operations of one violation and of nothing else:
// a lane for each process, a bar for each operation, arrows for the orders that
// contradict each other. Time runs from left to right but not to scale: every
// instant at which something began or ended is as far from the next as the
// labels need.
type Diagram struct {
	plot.Frame
	Number      int // of the violation
	Title       string
	Lanes       []lane
	Bars        []bar
	Bands       []band
	Arrows      []orderArrow
	Top         float64
	LanesHeight float64
	Because     []string
	NoOrder     bool   // none explains the operations, and no circle shows it
	Rule        string // what the structure demands, if they are of one
}

// orderArrow leads from what comes first to what comes after it.
type orderArrow struct {
	Class  string // realtime, reads, inferred
	Path   string
	Letter string
	X, Y   float64 // of the letter
	Title  string
}

const (
	diagramLane = 54.0
	diagramBar  = 24.0
	instantGap  = 30.0 // least, between two instants
	letterWidth = 6.6  // of a label
	mostDrawn   = 20   // operations
)

// DrawDiagram draws a telling. It returns nil where there are too many operations
// for a picture in which they can be told apart.
func DrawDiagram(run *rundir.Run, t *story.Telling, number int) *Diagram {
	h := run.History
	if len(t.Steps) == 0 || len(t.Steps) > mostDrawn || t.More > 0 && t.Circle == nil {
		return nil
	}
	d := &Diagram{Frame: plot.NewFrame(), Number: number, NoOrder: t.NoOrder(), Rule: t.Result.Rule}
	if t.Circle != nil {
		d.Because = t.Because
	}
	ops := xslices.Map(t.Steps, func(s story.Step) int { return s.Op })
	s := d.layOut(h, ops)
	d.Right = s[len(s)-1].X1
	d.Width = d.Right + 36 // half a label of the axis
	from, to := s[0].From, s[len(s)-1].To
	d.drawFaults(run, s, from, to)
	y := d.drawLanes(h, ops)
	for i, op := range ops {
		d.Bars = append(d.Bars, d.drawOp(h, op, t.Steps[i].Number, s, y[h.Ops[op].Process]))
	}
	var instants []int64
	for _, g := range s {
		instants = append(instants, g.From, g.To)
	}
	d.Ticks = instantTicks(instants, s)
	d.drawArrows(t, ops)
	d.describe(t)
	return d
}

// ends returns the instants between which a bar is drawn; one of unknown outcome
// is open to the right.
func ends(o *history.Op) (int64, int64) {
	if o.Outcome == history.Info {
		return o.Call, history.Never
	}
	return o.Call, o.Return
}

func drawnLabel(h *history.History, o *history.Op, number int) string {
	label := story.StepName(number) + ": " + optext.Brief(h, o)
	if o.F == history.Transact {
		v := o.Arg
		if o.Out != history.Nil {
			v = o.Out
		}
		label = story.StepName(number) + ": " + textfmt.Clip(optext.Txn(h, v), 30)
	}
	return label
}

// layOut assigns a horizontal position to every instant.
func (d *Diagram) layOut(h *history.History, ops []int) plot.Scale {
	var times []int64
	for _, i := range ops {
		call, end := ends(&h.Ops[i])
		times = append(times, call, end)
	}
	times = xslices.SortedSet(times)
	place := make(map[int64]int, len(times))
	for i, at := range times {
		place[at] = i
	}
	x := make([]float64, len(times))
	for i := range x {
		x[i] = plot.Left + 16 + float64(i)*instantGap
	}
	// A bar must hold its label: what ends later moves to the right, until
	// all fit. Ends are looked at from left to right, so once is enough.
	order := slices.SortedStableFunc(slices.Values(ops), func(a, b int) int {
		_, x := ends(&h.Ops[a])
		_, y := ends(&h.Ops[b])
		return max(-1, min(1, place[x]-place[y]))
	})
	for _, i := range order {
		call, end := ends(&h.Ops[i])
		from, to := place[call], place[end]
		label := drawnLabel(h, &h.Ops[i], slices.Index(ops, i)+1)
		need := float64(len([]rune(label)))*letterWidth + 18
		if from == to { // an instant has no width; the label stands in a bar that is drawn wider
			continue
		}
		if short := need - (x[to] - x[from]); short > 0 {
			for k := to; k < len(x); k++ {
				x[k] += short
			}
		}
	}
	// A narrow picture is stretched to the width of the others.
	if last := x[len(x)-1]; last < plot.Width-36 && last > plot.Left {
		stretch := (plot.Width - 36 - plot.Left - 16) / max(1, last-x[0])
		for i := range x {
			x[i] = plot.Left + 16 + (x[i]-plot.Left-16)*stretch
		}
	}
	var s plot.Scale
	for i := 1; i < len(times); i++ {
		s = append(s, plot.Segment{From: times[i-1], To: times[i], X0: x[i-1], X1: x[i]})
	}
	if s == nil {
		s = plot.Scale{{From: times[0], To: times[0] + 1, X0: x[0], X1: x[0] + 200}}
	}
	return s
}

// drawFaults puts the faults in force above the lanes.
func (d *Diagram) drawFaults(run *rundir.Run, s plot.Scale, from, to int64) {
	h, y := run.History, 4.0
	last := int64(beginningOfTime)
	for i := range s {
		if s[i].To != history.Never {
			last = max(last, s[i].To)
		}
	}
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Start > min(to, max(last, from)) || f.End < from || len(d.Bands) == 6 {
			continue
		}
		b := faultBand(run, f, s, f.End)
		if f.End >= to {
			b.W = plot.Round1(d.Right - b.X)
		}
		b.Y = y
		b.nameFault(f)
		d.Bands = append(d.Bands, b)
		y += faultRow
	}
	d.Top = y + 22 // room for arrows above the first lane
}

const beginningOfTime = -1 << 63

// drawLanes gives each process a lane, in the order in which they come in.
func (d *Diagram) drawLanes(h *history.History, ops []int) map[int32]float64 {
	y := map[int32]float64{}
	top := d.Top
	for _, i := range ops {
		p := h.Ops[i].Process
		if _, known := y[p]; known {
			continue
		}
		d.Lanes = append(d.Lanes, lane{Y: top, Middle: top + diagramLane/2 + 4, Label: fmt.Sprintf("client %d", p),
			Odd: len(d.Lanes)%2 == 1})
		y[p] = top
		top += diagramLane
	}
	d.LanesHeight = top - d.Top
	d.AxisY = top + 16
	d.Height = d.AxisY + 26
	return y
}

func (d *Diagram) drawOp(h *history.History, op, number int, s plot.Scale, y float64) bar {
	o := &h.Ops[op]
	call, end := ends(o)
	x0, x1 := s.X(call), s.X(end)
	label := drawnLabel(h, o, number)
	if call == end {
		x1 = x0 + float64(len([]rune(label)))*letterWidth + 14
	}
	b := bar{X: plot.Round1(x0), Y: y + (diagramLane-diagramBar)/2, W: plot.Round1(x1 - x0), H: diagramBar, Number: number,
		Class: functionClass(o.F) + " " + o.Outcome.String(), Outcome: o.Outcome.String(), Label: label}
	b.LabelX, b.LabelY = plot.Round1(b.X+7), b.Y+16
	b.Title = fmt.Sprintf("%s: client %d %s\n%s–%s s", story.StepName(number),
		o.Process, optext.Did(h, o), story.Stamp(o.Call, 6), story.Stamp(o.Return, 6)) + place(h, o)
	return b
}

// instantTicks labels the instants for which there is room.
func instantTicks(times []int64, s plot.Scale) []plot.Tick {
	times = xslices.Without(xslices.SortedSet(times), history.Never)
	decimals := story.DecimalsFor(times)
	free := 0.0
	var ticks []plot.Tick
	for _, at := range times {
		t := plot.Tick{At: plot.Round1(s.X(at)), Label: story.Stamp(at, decimals)}
		if len(ticks) == 0 {
			t.Label += " s"
		}
		if wide := plot.Wide(t.Label); t.At-wide/2 < free {
			t.Label = ""
		} else {
			free = t.At + wide/2 + 8
		}
		ticks = append(ticks, t)
	}
	return ticks
}

// drawArrows draws the cycle, and unlabelled arrows for the reads that it depends on.
func (d *Diagram) drawArrows(t *story.Telling, ops []int) {
	seen := map[[2]int]bool{}
	add := func(before, after int, class, letter, title string) {
		from, to := slices.Index(ops, before), slices.Index(ops, after)
		if from < 0 || to < 0 || from == to {
			return
		}
		a := orderArrow{Class: class, Letter: letter, Title: title}
		a.draw(&d.Bars[from], &d.Bars[to])
		d.Arrows = append(d.Arrows, a)
		if class == "reads" {
			seen[[2]int{before, after}] = true
		}
	}
	for i, o := range t.Circle {
		class := "inferred"
		switch o.Why {
		case checkers.EndedBefore:
			class = "realtime"
		case checkers.ReadsFrom:
			class = "reads"
		}
		add(o.Before, o.After, class, string(rune('a'+i%26)), t.Because[i])
	}
	for _, o := range t.Circle {
		if (o.Why == checkers.Replaced || o.Why == checkers.Hidden) && !seen[[2]int{o.Writer, o.Reader}] {
			add(o.Writer, o.Reader, "reads", "", "")
		}
	}
}

// draw routes an arrow between two bars: from end to start for real-time order, and otherwise between their
// centres. The three kinds of arrows are offset so that they do not overlap.
func (a *orderArrow) draw(from, to *bar) {
	part := map[string]float64{"realtime": 1, "reads": 0.62, "inferred": 0.38}[a.Class]
	x0, x1 := from.X+from.W*part, to.X+to.W*(1-part)
	if a.Class == "inferred" {
		x1 = to.X + to.W*0.5
	}
	var y0, y1, bow float64
	switch {
	case from.Y < to.Y: // down
		y0, y1 = from.Y+from.H, to.Y-5
	case from.Y > to.Y: // up
		y0, y1 = from.Y, to.Y+to.H+5
	default: // along one lane: over it, or under it where it goes back
		y0, y1, bow = from.Y, to.Y-5, -26
		if x1 < x0 {
			y0, y1, bow = from.Y+from.H, to.Y+to.H+5, 26
		}
	}
	if a.Class == "realtime" && bow == 0 {
		y0, y1 = from.Y+from.H/2, to.Y+to.H/2
		x1 -= 5
	}
	c0x, c0y, c1x, c1y := x0, y0+bow, x1, y1+bow
	if bow == 0 {
		c0y, c1y = (y0+y1)/2, (y0+y1)/2
		if a.Class == "realtime" {
			reach := max(24, (x1-x0)/2)
			c0x, c0y, c1x, c1y = x0+reach, y0, x1-reach, y1
		}
	}
	a.Path = fmt.Sprintf("M%.1f %.1fC%.1f %.1f %.1f %.1f %.1f %.1f", x0, y0, c0x, c0y, c1x, c1y, x1, y1)
	// The letters of two arrows that cross stand apart.
	at := map[string]float64{"realtime": 0.5, "reads": 0.35, "inferred": 0.7}[a.Class]
	on := func(p0, p1, p2, p3 float64) float64 {
		u := 1 - at
		return plot.Round1(u*u*u*p0 + 3*u*u*at*p1 + 3*u*at*at*p2 + at*at*at*p3)
	}
	a.X, a.Y = on(x0, c0x, c1x, x1), on(y0, c0y, c1y, y1)
}

// describe says in words what the picture shows.
func (d *Diagram) describe(t *story.Telling) {
	d.Title = fmt.Sprintf("The %s of the violation of %s", textfmt.Plural(len(d.Bars), "operation"), story.ClaimText(t.Result.Claim))
	steps := xslices.Map(t.Steps, func(s story.Step) string { return story.StepName(s.Number) + ": " + s.Text })
	d.Description = fmt.Sprintf("%s in %s, in time order from left to right. %s.",
		textfmt.Plural(len(d.Bars), "bar"), textfmt.Plural(len(d.Lanes), "lane"), strings.Join(steps, ". "))
	if len(d.Arrows) > 0 {
		d.Description += " Arrows: " + strings.Join(t.Because, "; ") + "."
	}
}
