package pictures

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Excerpt is a picture of single operations: a lane for each client, a bar for
// each operation. A history can hold millions; the excerpt shows those around
// one violation, or the first ones.
type Excerpt struct {
	plot.Frame
	Violation   bool
	Caption     string
	Lanes       []lane
	Bars        []bar
	Bands       []band
	Breaks      []timeBreak
	Top         float64
	LanesHeight float64
	GapTop      float64
	GapHeight   float64
	HasKey      bool       // Listed holds one key only
	Listed      []listedOp // the operations on the offending key, as a table
	ListedMore  int

	Dense bool // Cells stand for operations that are too many for bars
	Cells []cell

	only        func(*history.Op) bool // of the operations; nil: all
	from, to    int64                  // what is shown
	first, last int64                  // what is told
	end         int64                  // of the history
}

type lane struct {
	Y, Middle float64
	Label     string
	Involved  bool
	Odd       bool
}

// bar is an operation. Class says its function and outcome; the label repeats
// both in letters.
type bar struct {
	X, Y, W, H float64
	Class      string
	Outcome    string
	Label      string
	LabelX     float64
	LabelY     float64
	Title      string
	Beside     bool    // the label stands beside the bar, for want of room
	Number     int     // of the step in the telling; 0 if not involved
	BadgeX     float64 // the left edge of the step's name, above the bar
}

// The size of a step's name.
const badgeWidth, badgeHeight = 42.0, 12.0

// placeBadges puts the name of each step above its bar, or as far to the right as earlier names require.
// The bars are in the order of their calls.
func placeBadges(bars []bar) {
	free := map[float64]float64{} // by lane
	for i := range bars {
		if b := &bars[i]; b.Number > 0 {
			b.BadgeX = max(b.X, free[b.Y])
			free[b.Y] = plot.Round1(b.BadgeX + badgeWidth)
		}
	}
}

// timeBreak is where time was left out.
type timeBreak struct {
	X     float64
	Label string
	Edge  string // a path
}

// listedOp is a row of the table beside the picture.
type listedOp struct {
	Index    int
	Number   int
	When     string
	Process  int32
	Node     string
	Deed     string
	Outcome  string
	Error    string
	Involved bool
}

const (
	laneHeight = 24.0
	barHeight  = 15.0
	mostLanes  = 40
	mostBars   = 1500
	mostListed = 150
	breakWidth = 34.0
	// Limits for a run without a violation: operations per lane, and the width in latencies.
	firstOps       = 40
	firstLatencies = 80
)

// DrawExcerpt draws the surroundings of the operations of a telling, or with
// nil the beginning of the history. It returns nil if there is nothing to draw.
func DrawExcerpt(run *rundir.Run, t *story.Telling, latency int64) *Excerpt {
	h := run.History
	if h == nil || len(h.Ops) == 0 {
		return nil
	}
	if t == nil {
		n := beginning(h, clientsOf(run), latency)
		e := &Excerpt{end: h.End(), Caption: "The first " + textfmt.Plural(n, "operation") + " of " + textfmt.Count(len(h.Ops)) + "."}
		from, to := h.Ops[0].Call, h.Ops[n-1].Call
		if n == len(h.Ops) {
			to = e.end // nothing follows the last operation, so show how it ended
		}
		e.draw(run, [][2]int64{{from, max(to, from+1)}}, nil, -1)
		return e
	}
	if len(t.Steps) == 0 {
		return nil
	}
	involved := make(map[int]int, len(t.Steps))
	for _, s := range t.Steps {
		involved[s.Op] = s.Number
	}
	points := instantsOf(h, t.Steps)
	key := int32(-1)
	if t.HasKey {
		key = t.Result.Key
	}
	e := &Excerpt{Violation: true, end: h.End()}
	e.first, e.last = slices.Min(points), slices.Max(points)
	stretches := stretchesAround(points, latency)
	e.draw(run, stretches, involved, key)
	e.Caption = "The operations around the violation, with its steps marked."
	if t.HasKey {
		e.Caption += " Operations on other keys are dimmed."
	}
	if len(stretches) > 1 {
		e.Caption += " Breaks in the axis mark omitted time."
	}
	return e
}

// Marked returns the labelled time span of the counterexample.
func (e *Excerpt) Marked(name string) Marked { return Marked{e.first, e.last, name} }

// beginning returns how many of the first operations can be drawn legibly.
func beginning(h *history.History, clients int, latency int64) int {
	n := min(len(h.Ops), mostBars, firstOps*max(1, min(mostLanes, clients)))
	for n > firstOps && h.Ops[n-1].Call-h.Ops[0].Call > firstLatencies*latency {
		n--
	}
	return n
}

// stretchesAround returns the time to show around points: some latencies on each
// side, and nothing of long times in which none of them lies.
func stretchesAround(points []int64, latency int64) [][2]int64 {
	slices.Sort(points)
	pad := 6 * max(1, latency)
	var out [][2]int64
	for _, p := range points {
		from, to := max(0, p-pad), p+pad
		if n := len(out); n > 0 && from <= out[n-1][1]+4*pad {
			out[n-1][1] = to
			continue
		}
		out = append(out, [2]int64{from, to})
	}
	return out
}

// TypicalLatency is the median of the medians of the bins.
func (t *Timeline) TypicalLatency() int64 {
	var medians []int64
	for _, b := range t.bins {
		if b.p50 >= 0 {
			medians = append(medians, b.p50)
		}
	}
	if len(medians) == 0 {
		return max(1, t.end/100)
	}
	slices.Sort(medians)
	return max(1, quantile(medians, 0.5))
}

func (e *Excerpt) draw(run *rundir.Run, stretches [][2]int64, involved map[int]int, key int32) {
	h := run.History
	s := plot.NewScale(stretches, plot.Left, plot.Right, breakWidth)
	e.from, e.to = stretches[0][0], stretches[len(stretches)-1][1]
	e.Frame = plot.NewFrame()
	e.HasKey = key >= 0
	e.drawFaults(run, s)
	shown, seen := pickOps(h, s, involved, key, e.only)
	// Each client normally has its own lane. A user's window may contain any number of them, so there a client that
	// replaces another after an unknown outcome shares that one's lane.
	clients := 0
	if e.only != nil {
		clients = clientsOf(run)
	}
	lanes := pickLanes(h, shown, involved, clients)
	y := map[int32]float64{}
	top := e.Top
	for i, l := range lanes {
		e.Lanes = append(e.Lanes, lane{Y: top, Middle: top + laneHeight/2 + 4, Label: fmt.Sprintf("client %d", l.id),
			Involved: l.involved, Odd: i%2 == 1})
		y[l.id] = top
		top += laneHeight
	}
	e.AxisY, e.LanesHeight = top, top-e.Top
	e.GapTop, e.GapHeight = e.Top-2, top-e.Top+4
	e.Height = top + 26
	if len(stretches) > 1 {
		e.Height += 16 // for what is left out
	}
	e.Ticks = s.TimeTicks(110)
	for i := 1; i < len(s); i++ {
		e.Breaks = append(e.Breaks, newBreak(s[i-1], s[i], e.GapTop, top+2))
	}
	// Times within a picture are told apart at its own resolution.
	decimals := story.DecimalsFor([]int64{0, max(1, (e.to-e.from)/500)})
	for _, i := range shown {
		if at, ok := y[laneOf(&h.Ops[i], clients)]; ok {
			e.Bars = append(e.Bars, e.drawBar(h, i, s, at, involved[i], key, decimals))
		}
	}
	e.keepApart()
	placeBadges(e.Bars)
	if len(e.Bars) < seen {
		e.Caption += fmt.Sprintf(" %s of the %s in this interval are shown.", textfmt.Count(len(e.Bars)), textfmt.Plural(seen, "operation"))
	}
	e.Description = fmt.Sprintf("%s of %s from %s s to %s s.", textfmt.Plural(len(e.Bars), "operation"),
		textfmt.Plural(len(lanes), "client"), story.Stamp(e.from, 3), story.Stamp(e.to, 3))
	e.list(h, shown, involved, key, decimals)
}

// keepApart removes the labels beside bars that would overlap something.
func (e *Excerpt) keepApart() {
	var room plot.Room
	for i := range e.Bars {
		b := &e.Bars[i]
		room.Take(b.X, b.Y, b.W, b.H)
	}
	for i := range e.Bars {
		if b := &e.Bars[i]; b.Beside && !room.Take(b.LabelX, b.Y, plot.Bold(b.Label), b.H) {
			b.Label = ""
		}
	}
}

// drawFaults puts the faults in force over the lanes.
func (e *Excerpt) drawFaults(run *rundir.Run, s plot.Scale) {
	e.Bands, e.Top = faultBands(run, s, e.to)
}

// faultBands draws the faults in force, up to some time, one below the other, and returns
// where there is room below them.
func faultBands(run *rundir.Run, s plot.Scale, until int64) (bands []band, below float64) {
	const most = 8
	h, y := run.History, 4.0
	for i := range h.Faults {
		f := &h.Faults[i]
		if !s.Shows(f.Start, f.End) {
			continue
		}
		if len(bands) == most {
			break
		}
		b := faultBand(run, f, s, min(f.End, until))
		b.Y = y
		b.nameFault(f)
		bands = append(bands, b)
		y += faultRow
	}
	return bands, y + 6
}

// newBreak draws the two zigzags between which time is left out.
func newBreak(before, after plot.Segment, top, bottom float64) timeBreak {
	x := (before.X1 + after.X0) / 2
	var p plot.Path
	for _, edge := range []float64{x - 11, x + 11} {
		p.To('M', edge, top)
		for i, y := 1, top+6; y <= bottom; i, y = i+1, y+6 {
			p.To('L', edge+float64(i%2)*4-2, y)
		}
	}
	return timeBreak{plot.Round1(x), textfmt.Span(time.Duration(after.From - before.To)), p.String()}
}

// pickOps returns the operations to draw, by call: the involved ones always, then
// those on the key, then others, up to the most there can be. seen is how many
// there are.
func pickOps(h *history.History, s plot.Scale, involved map[int]int, key int32, only func(*history.Op) bool) (shown []int, seen int) {
	var rest, own []int
	for i := range h.Ops {
		o := &h.Ops[i]
		switch {
		case involved[i] > 0:
			shown = append(shown, i)
		case !s.Shows(o.Call, violation.LastEvent(o)), only != nil && !only(o):
		case o.Key == key:
			own = append(own, i)
		default:
			rest = append(rest, i)
		}
	}
	seen = len(shown) + len(own) + len(rest)
	for _, more := range [][]int{own, rest} {
		shown = append(shown, more[:min(len(more), max(0, mostBars-len(shown)))]...)
	}
	slices.Sort(shown)
	return shown, seen
}

// laneOf is the client of an operation where their number is known: process p
// belongs to client p mod clients, as retired processes are replaced so.
func laneOf(o *history.Op, clients int) int32 {
	if clients > 0 && o.Process >= 0 {
		return o.Process % int32(clients)
	}
	return o.Process
}

type pickedLane struct {
	id       int32
	involved bool
	ops      int
}

// instantsOf returns when the operations of some steps were called, and when they returned if they did.
func instantsOf(h *history.History, steps []story.Step) (times []int64) {
	for _, s := range steps {
		times = append(times, h.Ops[s.Op].Call, h.Ops[s.Op].Return)
	}
	return xslices.Without(times, history.Never)
}

// pickLanes returns the lanes to draw: those involved, then the busiest.
func pickLanes(h *history.History, shown []int, involved map[int]int, clients int) []pickedLane {
	var lanes []pickedLane
	index := map[int32]int{}
	for _, i := range shown {
		id := laneOf(&h.Ops[i], clients)
		k, ok := index[id]
		if !ok {
			k = len(lanes)
			index[id] = k
			lanes = append(lanes, pickedLane{id: id})
		}
		lanes[k].ops++
		lanes[k].involved = lanes[k].involved || involved[i] > 0
	}
	slices.SortFunc(lanes, func(a, b pickedLane) int { return cmp.Or(b.ops-a.ops, cmp.Compare(a.id, b.id)) })
	lanes = xslices.MatchingFirst(lanes, func(l pickedLane) bool { return l.involved })
	lanes = lanes[:min(len(lanes), mostLanes)]
	slices.SortFunc(lanes, func(a, b pickedLane) int { return int(a.id) - int(b.id) })
	return lanes
}

// functionClass is the part of a bar's class that names its function.
func functionClass(f history.F) string {
	switch f {
	case history.Read, history.Query:
		return "read"
	case history.Write, history.Append, history.Delete, history.Update:
		return "write"
	case history.CAS:
		return "cas"
	}
	return "else"
}

func (e *Excerpt) drawBar(h *history.History, i int, s plot.Scale, y float64, number int, key int32, decimals int) bar {
	o := &h.Ops[i]
	end := o.Return
	if end == history.Never {
		end = e.end
	}
	x0, x1 := s.X(o.Call), s.X(end)
	b := bar{X: plot.Round1(x0), Y: y + (laneHeight-barHeight)/2 + 1, W: plot.Round1(max(2, x1-x0)), H: barHeight, Number: number}
	b.Class = functionClass(o.F) + " " + o.Outcome.String()
	b.Outcome = o.Outcome.String()
	pale := key >= 0 && o.Key != key && number == 0
	if pale {
		b.Class += " pale"
	}
	if number > 0 {
		b.Class += " involved"
	}
	if label := optext.Brief(h, o); !pale {
		b.LabelX, b.LabelY = plot.Round1(b.X+4), b.Y+11.5
		b.Label = plot.Fit(label, b.W)
		// Beside a bar at the right edge there is no room either.
		beside := plot.Round1(b.X + b.W + 4)
		if key >= 0 && b.Label == "" && plot.Fit(label, plot.Right-beside) != "" {
			b.Label, b.Beside, b.LabelX = label, true, beside
		}
	}
	b.Title = "#" + strconv.Itoa(i) + "  " + story.Stamp(o.Call, decimals) + "–" + story.Stamp(o.Return, decimals) + " s"
	if o.Return != history.Never {
		b.Title += " (" + textfmt.Span(time.Duration(o.Return-o.Call)) + ")"
	}
	b.Title += fmt.Sprintf("\nclient %d %s", o.Process, optext.Did(h, o)) + place(h, o)
	if text := h.Error(o); text != "" {
		b.Title += "\n" + textfmt.Clip(text, 120)
	}
	return b
}

// place is the key and the node of an operation, as lines of a title.
func place(h *history.History, o *history.Op) (lines string) {
	if name := h.KeyName(o.Key); name != "" {
		lines = "\nkey " + textfmt.Clip(name, 60)
	}
	if o.Node >= 0 {
		lines += "\nthrough node " + h.NodeName(int(o.Node))
	}
	return lines
}

// list fills the table: the operations on the key, or all, as a text
// alternative of the picture.
func (e *Excerpt) list(h *history.History, shown []int, involved map[int]int, key int32, decimals int) {
	for _, i := range shown {
		o := &h.Ops[i]
		if key >= 0 && o.Key != key && involved[i] == 0 {
			continue
		}
		if len(e.Listed) == mostListed {
			e.ListedMore++
			continue
		}
		l := listedOp{Index: i, Number: involved[i], When: story.Stamp(o.Call, decimals) + "–" + story.Stamp(o.Return, decimals),
			Process: o.Process, Deed: optext.Did(h, o), Outcome: o.Outcome.String(),
			Error: textfmt.Clip(h.Error(o), 120), Involved: involved[i] > 0}
		if o.Node >= 0 {
			l.Node = h.NodeName(int(o.Node))
		}
		if key < 0 {
			l.Deed += ", key " + textfmt.Clip(h.KeyName(o.Key), 40)
		}
		e.Listed = append(e.Listed, l)
	}
}
