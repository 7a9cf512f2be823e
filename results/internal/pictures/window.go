package pictures

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Window is a part of a run to look at: a time, and which operations. Negative
// Key, Node and Client are any. To no later than From is the whole run.
type Window struct {
	From, To int64 // nanoseconds
	Key      int32
	Node     int
	Client   int32
}

// WholeRun is the window that leaves nothing out.
func WholeRun() Window { return Window{Key: -1, Node: -1, Client: -1} }

// Clip returns the window within the run.
func (v Window) Clip(h *history.History) Window {
	end := max(1, h.End())
	v.From = max(0, min(v.From, end-1))
	if v.To <= v.From {
		v.From, v.To = 0, end
	}
	v.To = min(v.To, end)
	return v
}

// counts reports whether an operation of the history is one to be shown.
func (v Window) counts(o *history.Op, clients int) bool {
	return (v.Key < 0 || o.Key == v.Key) && (v.Node < 0 || int(o.Node) == v.Node) && (v.Client < 0 || laneOf(o, clients) == v.Client) &&
		o.Call < v.To && violation.LastEvent(o) >= v.From
}

// cell is a stretch of a lane in which there are too many operations to draw each.
type cell struct {
	X, Y, W, H float64
	Class      string
	Title      string
}

const (
	cellColumns = 232 // five points each
	cellLanes   = 48
)

// clientsOf returns the number of clients, including those of a script.
func clientsOf(run *rundir.Run) int {
	if run.Account != nil && run.Account.Script != nil {
		return min(run.Account.Clients, run.Test.Clients+math.MaxInt16) // the manifest may have been edited
	}
	return run.Test.Clients
}

// density draws how many operations there were.
func (e *Excerpt) density(run *rundir.Run, v Window, n int) {
	h, clients := run.History, clientsOf(run)
	s := plot.NewScale([][2]int64{{v.From, v.To}}, plot.Left, plot.Right, 0)
	e.from, e.to = v.From, v.To
	e.Frame, e.Dense = plot.NewFrame(), true
	e.drawFaults(run, s)
	lanes, per := v.lanes(h, clients)
	table := make([]optext.Tally, len(lanes)*cellColumns)
	perNano := float64(cellColumns) / float64(v.To-v.From)
	for i := range h.Ops {
		o := &h.Ops[i]
		if !v.counts(o, clients) {
			continue
		}
		lane, _ := slices.BinarySearch(lanes, laneOf(o, clients)/per)
		column := min(max(int(float64(max(o.Call, v.From)-v.From)*perNano), 0), cellColumns-1)
		table[lane*cellColumns+column].Count(o)
	}
	busiest := max(1, xslices.Max(table, func(t optext.Tally) int { return t.Total() }))
	top := e.Top
	wide := (plot.Right - plot.Left) / cellColumns
	for i, id := range lanes {
		label := fmt.Sprintf("client %d", id*per)
		if per > 1 {
			label = fmt.Sprintf("%d–%d", id*per, (id+1)*per-1)
		}
		e.Lanes = append(e.Lanes, lane{Y: top, Middle: top + laneHeight/2 + 4, Label: label, Odd: i%2 == 1})
		row := table[i*cellColumns : (i+1)*cellColumns]
		for c := 0; c < cellColumns; {
			// Adjacent cells of the same class are merged.
			class, sum, from := densityClass(&row[c], busiest), optext.Tally{}, c
			for ; c < cellColumns && densityClass(&row[c], busiest) == class; c++ {
				sum.OK, sum.Fail, sum.Info = sum.OK+row[c].OK, sum.Fail+row[c].Fail, sum.Info+row[c].Info
			}
			if class == "" {
				continue
			}
			e.Cells = append(e.Cells, cell{
				X: plot.Round1(plot.Left + float64(from)*wide), Y: top + 3, W: plot.Round1(float64(c-from) * wide),
				H: laneHeight - 6, Class: class,
				Title: label + ": " + sum.String(),
			})
		}
		top += laneHeight
	}
	e.AxisY, e.LanesHeight, e.Height = top, top-e.Top, top+26
	e.Ticks = s.TimeTicks(110)
	e.Caption = fmt.Sprintf("%s from %s s to %s s; darker cells have more operations. Zoom in to see each one.",
		textfmt.Plural(n, "operation"), story.Stamp(v.From, 3), story.Stamp(v.To, 3))
	e.Description = e.Caption
}

// densityClass returns the CSS class of a cell, from its worst outcome and one of four levels of density.
func densityClass(t *optext.Tally, busiest int) string {
	n := t.Total()
	if n == 0 {
		return ""
	}
	step := 1
	for step < 4 && n*4 > busiest*step {
		step++
	}
	name := "ok"
	switch {
	case t.Fail*2 > n:
		name = "fail"
	case t.Info > 0:
		name = "info"
	case t.Fail > 0:
		name = "some"
	}
	return fmt.Sprintf("d-%s d%d", name, step)
}

// lanes returns the lanes that occur, ascending, with so many clients in each that
// they are not too many.
func (v Window) lanes(h *history.History, clients int) (lanes []int32, per int32) {
	seen := map[int32]bool{}
	for i := range h.Ops {
		if o := &h.Ops[i]; v.counts(o, clients) {
			seen[laneOf(o, clients)] = true
		}
	}
	lanes = slices.Sorted(maps.Keys(seen))
	per = 1
	if n := len(lanes); n > cellLanes {
		per = (lanes[n-1] + cellLanes) / cellLanes
	}
	for i := range lanes {
		lanes[i] /= per
	}
	return slices.Compact(lanes), per
}

// DrawWindow draws each operation of a window as a bar where they are few, and how many
// there were and how they ended where they are many.
func DrawWindow(run *rundir.Run, v Window) *Excerpt {
	h := run.History
	v = v.Clip(h)
	clients := clientsOf(run)
	n := xslices.Count(h.Ops, func(o history.Op) bool { return v.counts(&o, clients) })
	e := &Excerpt{end: h.End()}
	if n <= mostBars {
		e.only = func(o *history.Op) bool { return v.counts(o, clients) }
		e.Caption = fmt.Sprintf("%s from %s s to %s s.", textfmt.Plural(n, "operation"), story.Stamp(v.From, 3), story.Stamp(v.To, 3))
		e.draw(run, [][2]int64{{v.From, v.To}}, nil, -1)
	} else {
		e.density(run, v, n)
	}
	return e
}
