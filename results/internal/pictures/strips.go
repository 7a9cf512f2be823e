package pictures

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Strips are pictures on the axis of time of the whole run: who could reach whom,
// and on how many keys the replicas differed.
type Strips struct {
	plot.Frame
	Rows      []strip
	Edges     []float64
	Bands     []band
	Top       float64
	Chart     *plot.Chart // divergence
	Line      string      // a path
	Dots      string      // a path of the samples that the line does not reach
	Unread    string
	HasUnread bool
	Unproved  bool // one of the faults is
}

// strip is a pair of nodes, or one node, over time.
type strip struct {
	Y, Middle float64
	Label     string
	Odd       bool
	Bars      []stripBar
}

type stripBar struct {
	X, Y, W, H   float64
	Class        string
	Label, Title string
	Unproved     bool
}

const stripHeight = 18.0

// DrawReach draws the connectivity between nodes. It returns nil if that was never affected.
func DrawReach(run *rundir.Run) *Strips {
	h := run.History
	end := max(1, h.End())
	s := plot.NewScale([][2]int64{{0, end}}, plot.Left, plot.Right, 0)
	p := &Strips{Frame: plot.NewFrame(), Top: 4}
	p.Ticks = s.TimeTicks(90)
	rows := map[[2]int]*strip{}
	add := func(a, b int, bar stripBar) {
		if a > b {
			a, b = b, a
		}
		r := rows[[2]int{a, b}]
		if r == nil {
			r = &strip{Label: fmt.Sprintf("node %d ↔ %d", a, b)}
			if a == b {
				r.Label = fmt.Sprintf("node %d", a)
			}
			if a == history.Clients {
				r.Label = fmt.Sprintf("clients ↔ %d", b)
			}
			rows[[2]int{a, b}] = r
		}
		r.Bars = append(r.Bars, bar)
	}
	for i := range h.Faults[:min(len(h.Faults), MostFaults)] {
		f := &h.Faults[i]
		x0, x1 := s.X(f.Start), s.X(min(f.End, end))
		bar := stripBar{X: plot.Round1(x0), W: plot.Round1(max(2, x1-x0)), Unproved: !f.Felt().OK,
			Title: story.FaultName(f) + ", " + story.Between(f.Start, f.End, 3) + "\neffect: " + proofWord(f.Felt())}
		if run.Account.Traits(f).Any(harness.Kills | harness.Pauses) {
			for _, n := range f.Nodes {
				bar.Class = "down"
				add(n, n, bar)
			}
		}
		for _, l := range f.Impaired {
			if b, own := bar.impaired(f, l); own {
				add(l.From, l.To, b)
			}
		}
		if f.Partition == nil {
			continue
		}
		cut := map[history.Link]bool{}
		for _, l := range f.Partition.Links {
			cut[l] = true
		}
		for _, l := range f.Partition.Links {
			b := bar
			switch back := cut[history.Link{From: l.To, To: l.From}]; {
			case back && l.From > l.To: // drawn with the other way
				continue
			case back && l.OfClients():
				b.Class, b.Title = "cut", fmt.Sprintf("clients cut off from %d\n%s", l.To, bar.Title)
			case back:
				b.Class, b.Title = "cut", fmt.Sprintf("%d and %d cut off from each other\n%s", l.From, l.To, bar.Title)
			default:
				b.Class, b.Title = "half", fmt.Sprintf("no traffic from %d to %d\n%s", l.From, l.To, bar.Title)
			}
			add(l.From, l.To, b)
		}
	}
	if len(rows) == 0 {
		return nil
	}
	keys := slices.SortedFunc(maps.Keys(rows), func(a, b [2]int) int { return slices.Compare(a[:], b[:]) })
	y := p.Top
	for i, k := range keys {
		r := rows[k]
		r.Y, r.Middle, r.Odd = y, y+stripHeight/2+4, i%2 == 1
		// No other bar may hide the edge of one that is not proved.
		r.Bars = xslices.MatchingFirst(r.Bars, func(b stripBar) bool { return !b.Unproved })
		for j := range r.Bars {
			b := &r.Bars[j]
			p.Unproved = p.Unproved || b.Unproved
			b.Y, b.H = y+3, stripHeight-6
			switch b.Class {
			case "half":
				b.Y, b.H = y+6, stripHeight-12
			case "impaired":
				b.Y, b.H = y+1, stripHeight-2
			}
		}
		p.Rows = append(p.Rows, *r)
		y += stripHeight
	}
	p.AxisY, p.Height = y, y+24
	p.Description = fmt.Sprintf("Cut or degraded links and stopped nodes, over %s: "+
		"%s. The table of faults below has the same content.",
		textfmt.Span(time.Duration(end)), textfmt.Plural(len(keys), "row"))
	p.edges(h, s)
	return p
}

// impaired adapts a fault's bar to one of its impaired links. The arrow assumes that the row names the lower node
// first. A link that is drawn with its reverse has no bar of its own.
func (b stripBar) impaired(f *history.Fault, l history.Link) (_ stripBar, own bool) {
	both := slices.Contains(f.Impaired, history.Link{From: l.To, To: l.From})
	arrow := "→"
	switch {
	case both:
		arrow = "↔"
	case l.From > l.To:
		arrow = "←"
	}
	b.Class, b.Label = "impaired", fitGist(arrow, f, b.W)
	return b, !both || l.From < l.To
}

// fitGist returns a mark and what fits beside it into so many points: a fault's detail up to its
// colon, the first word of that, or nothing.
func fitGist(mark string, f *history.Fault, points float64) string {
	how, _, _ := strings.Cut(f.Detail, ":")
	word, _, _ := strings.Cut(how, " ")
	if strings.ContainsAny(word, "0123456789") {
		word = how // the first of several nodes would mislead
	}
	return cmp.Or(plot.Fit(mark+" "+how, points), plot.Fit(mark+" "+word, points), plot.Fit(mark, points))
}

func (p *Strips) edges(h *history.History, s plot.Scale) {
	for _, ph := range h.Phases[min(1, len(h.Phases)):] {
		p.Edges = append(p.Edges, plot.Round1(s.X(ph.Start)))
	}
}
