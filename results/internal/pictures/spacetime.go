package pictures

import (
	"fmt"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/stacks"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Spacetime is the diagram of a trace, with a lane per process, a line per node and an arrow per message. It
// emphasizes the events that the counterexample caused, and shows others only if they changed a node's value. Time
// runs to the right, and is not to scale.
type Spacetime struct {
	plot.Frame
	Lines  []spaceLine
	Bands  []band // faults, above
	Struck []band // and at the nodes on which they act
	Bars   []bar  // the operations of the story
	Arrows []arrow
	Marks  []spaceMark
	Texts  []spaceText
	Listed []listed // everything drawn, in words
	Stacks []string // the distinct Go stacks of what is drawn
	More   int
	Top    float64
	Some   bool // not all operations that are told are here
	// MinWidth is how far the picture may shrink before it is scrolled.
	MinWidth float64

	// For the legend.
	HasVersion, ByClock, Vectors bool

	scale    plot.Scale
	room     plot.Room
	versions versions
	traced   []stacks.Stack               // of the trace
	lanes    map[int32]float64            // the middle of each process's bars
	nodes    map[int]float64              // and of each node's line
	began    map[string]rundir.TraceEvent // messages and requests under way
	holds    map[int]rundir.TraceEvent    // what a node holds
	labels   []spaceLabel                 // of messages
}

type spaceLine struct {
	Y     float64
	Label string
	Node  bool
}

// arrow is a message. Lost ones end in a cross.
type arrow struct {
	Class string // "", client, other, lost
	Path  string
	Title string
	Stack int // in Spacetime.Stacks, from 1; 0: none
}

// spaceMark is something that happened at one node.
type spaceMark struct {
	X, Y  float64
	Class string // held, kept, synced, write, fault
	Title string
	Stack int
}

// listed is an arrow or a mark in words.
type listed struct {
	Text  string
	Stack int
}

type spaceText struct {
	X, Y  float64
	Class string
	Text  string
}

const (
	spaceLane    = 34.0 // of a process
	spaceRow     = 66.0 // of a node
	mostMessaged = 5    // operations
	tipFrames    = 3    // of a stack, in a tooltip
	mostArrows   = 400
	mostMessages = 200 // in the list
	mostFolded   = 12  // changes of what nodes hold between the operations; of more only the last are drawn
)

// DrawSpacetime draws what the operations of a telling led to between the nodes; nil where
// that was not traced.
func DrawSpacetime(run *rundir.Run, t *story.Telling) *Spacetime {
	h := run.History
	if run.Trace == nil || len(t.Steps) == 0 || !slices.Equal(violation.Ops(h, t.Result), run.Trace.Ops) {
		return nil
	}
	steps := mainOps(t)
	events := worthDrawing(h, run.Trace.Events, steps)
	p := &Spacetime{
		Frame: plot.NewFrame(), versions: versionsOf(run.Trace.Wall, events), lanes: map[int32]float64{}, nodes: map[int]float64{},
		began: map[string]rundir.TraceEvent{}, holds: map[int]rundir.TraceEvent{}, traced: run.Trace.Stacks,
	}
	p.layOut(h, steps, events)
	p.drawLines(run, steps)
	for _, st := range steps {
		o := &h.Ops[st.Op]
		b := (&Excerpt{end: h.End()}).drawBar(h, st.Op, p.scale, p.lanes[o.Process]-laneHeight/2, st.Number, o.Key, 6)
		p.room.Take(b.X, b.Y, b.W, b.H)
		p.Bars = append(p.Bars, b)
	}
	placeBadges(p.Bars)
	for _, b := range p.Bars {
		p.room.Take(b.BadgeX, b.Y-badgeHeight, badgeWidth, badgeHeight-1)
	}
	p.draw(h, events)
	p.ByClock = p.HasVersion && p.versions.byClock
	p.Vectors = p.versions.vectors
	p.Description = fmt.Sprintf("%s between %s; the list below has the same content.",
		textfmt.Plural(len(p.Arrows), "message"), textfmt.Plural(run.Test.Nodes, "node"))
	p.Some = len(steps) < len(t.Steps)
	return p
}

// mainOps selects the steps whose messages are drawn. Of a long counterexample it selects those that
// expose the violation.
func mainOps(t *story.Telling) (steps []story.Step) {
	named := xslices.Count(t.Steps, func(s story.Step) bool { return slices.Contains(t.Result.Ops, s.Op) })
	for i, s := range t.Steps {
		counts := i >= len(t.Steps)-mostMessaged
		if len(t.Steps) > mostMessaged && named > 0 && named <= mostMessaged {
			counts = slices.Contains(t.Result.Ops, s.Op)
		}
		if counts {
			steps = append(steps, s)
		}
	}
	return steps
}

// drawLines draws a lane for each process and a line for each node, below the faults.
func (p *Spacetime) drawLines(run *rundir.Run, steps []story.Step) {
	h, nodes := run.History, run.Test.Nodes
	until := p.scale[len(p.scale)-1].To
	p.Bands, p.Top = faultBands(run, p.scale, until)
	y := p.Top + 4
	for _, st := range steps {
		process := h.Ops[st.Op].Process
		if _, known := p.lanes[process]; !known {
			p.lanes[process] = y + spaceLane/2
			p.Lines = append(p.Lines, spaceLine{Y: y + spaceLane/2, Label: fmt.Sprintf("client %d", process)})
			y += spaceLane
		}
	}
	for n := range nodes {
		p.nodes[n] = y + spaceRow/2
		p.Lines = append(p.Lines, spaceLine{Y: y + spaceRow/2, Label: fmt.Sprintf("node %d", n), Node: true})
		y += spaceRow
	}
	p.AxisY, p.Height = y, y+24
	for i := range h.Faults {
		f := &h.Faults[i]
		if f.Partition != nil || run.Account.Traits(f).Any(harness.Partitions) || !p.scale.Shows(f.Start, f.End) {
			continue
		}
		for _, n := range f.Nodes {
			if n < nodes {
				b := faultBand(run, f, p.scale, min(f.End, until))
				b.Y = p.nodes[n] - 9
				p.Struck = append(p.Struck, b)
			}
		}
	}
}

// worthDrawing selects the events that the counterexample caused, and those that changed a node's value. Of many
// changes between two operations it keeps the last.
func worthDrawing(h *history.History, all []rundir.TraceEvent, steps []story.Step) []rundir.TraceEvent {
	type change struct{ node, calls int }
	latest, changes := map[change]int{}, 0 // between operations
	for i, e := range all {
		if calls, idle := between(h, steps, e.At); idle && e.Kind == "held" {
			latest[change{e.Node, calls}] = i
			changes++
		}
	}
	type place struct {
		node int
		at   int64
	}
	arrived := map[place]bool{} // where and when a node came to hold what is drawn
	var events []rundir.TraceEvent
	for i, e := range all {
		e.Ops = slices.DeleteFunc(slices.Clone(e.Ops), func(op int) bool {
			return !slices.ContainsFunc(steps, func(s story.Step) bool { return s.Op == op })
		})
		if e.Kind == "held" {
			if calls, idle := between(h, steps, e.At); idle && changes > mostFolded && latest[change{e.Node, calls}] != i {
				continue
			}
			arrived[place{e.Node, e.At}] = true
		}
		events = append(events, e)
	}
	others := map[uint64]bool{} // messages that changed it, and are of no operation that is told
	last := xslices.Max(steps, func(s story.Step) int64 { return h.Ops[s.Op].Return })
	for _, e := range events {
		if e.Kind == "held" || len(e.Ops) > 0 {
			last = max(last, e.At)
		}
		if e.Kind == "deliver" && arrived[place{e.Node, e.At}] {
			others[e.ID] = true
		}
	}
	return slices.DeleteFunc(events, func(e rundir.TraceEvent) bool {
		_, fault := spaceWords[e.Kind]
		switch {
		case len(e.Ops) > 0, e.Kind == "held":
			return false
		case fault:
			return e.At > last
		}
		return !others[e.ID] || e.Kind != "send" && e.Kind != "deliver"
	})
}

// between returns how many operations of the counterexample were called before a time, and whether none is in
// progress then.
func between(h *history.History, steps []story.Step, at int64) (calls int, idle bool) {
	idle = true
	for _, s := range steps {
		if o := &h.Ops[s.Op]; o.Call <= at {
			calls++
			idle = idle && (o.Return == history.Never || o.Return < at)
		}
	}
	return calls, idle
}

// layOut assigns a position to every instant, compressing long gaps.
func (p *Spacetime) layOut(h *history.History, steps []story.Step, events []rundir.TraceEvent) {
	ends := instantsOf(h, steps)
	times := xslices.SortedSet(ends, xslices.Map(events, func(e rundir.TraceEvent) int64 { return e.At }))
	gaps := make([]float64, len(times))
	total := 0.0
	for i := 1; i < len(times); i++ {
		gaps[i] = 6 + 7*math.Log10(1+float64(times[i]-times[i-1])/1e3)
		total += gaps[i]
	}
	// It is as wide as the others, unless it would be crowded: then it can be scrolled.
	const from, beside = plot.Left + 24, 36 // half a label of the axis
	p.Right = from + max(plot.Width-beside-from, 0.75*total)
	p.Width = p.Right + beside
	p.MinWidth = plot.Round1(max(900, 0.8*p.Width))
	x := from
	for i := 1; i < len(times); i++ {
		to := x + gaps[i]*(p.Right-from)/total
		p.scale = append(p.scale, plot.Segment{From: times[i-1], To: times[i], X0: x, X1: to})
		x = to
	}
	if p.scale == nil {
		p.scale = plot.Scale{{From: times[0], To: times[0] + 1, X0: from, X1: p.Right}}
	}
	p.Ticks = instantTicks(ends, p.scale)
}
