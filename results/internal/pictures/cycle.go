package pictures

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/results/internal/story"
)

// Cycle is a graph of transactions each of which has to come before the next. They stand below
// each other, so that every edge has room for its evidence, and the last edge leads back up.
type Cycle struct {
	Width, Height float64
	Title         string
	Boxes         []txnBox
	Edges         []txnEdge
}

type txnBox struct {
	X, Y, W, H float64
	Name, Who  string
	Mops       []mopLabel
}

// mopLabel is Involved if an edge of its transaction is about it.
type mopLabel struct {
	X, Y     float64
	Text     string
	Involved bool
}

type txnEdge struct {
	Class, Path    string
	X, Y           float64 // of the label
	Kind, Evidence string
}

const (
	cycleLeft    = 56.0 // of the boxes; the way back is beside them
	cycleGap     = 54.0 // between boxes
	mopLine      = 20.0
	mopLetter    = 7.9 // width in the monospaced font
	mopsWidth    = 900.0
	mostCycle    = 40 // transactions
	mostMopsEach = 24
)

// DrawCycle draws the cycle of a telling. It returns nil if there is none, or one too long.
func DrawCycle(h *history.History, t *story.Telling) *Cycle {
	if t.Anomaly == nil || len(t.Anomaly.Cycle) == 0 || len(t.Anomaly.Cycle) > mostCycle {
		return nil
	}
	edges := t.Anomaly.Cycle
	c := &Cycle{Width: plot.Width, Height: 6,
		Title: fmt.Sprintf("%s, a cycle of %s", t.Anomaly.Name, textfmt.Plural(len(edges), "transaction"))}
	for i, e := range edges {
		box := drawTxn(h, edges[(i+len(edges)-1)%len(edges)], e, c.Height)
		c.Boxes = append(c.Boxes, box)
		x, y := cycleLeft+32, box.Y+box.H
		edge := txnEdge{Class: edgeClass(e.Kind), Path: fmt.Sprintf("M%g %gv%g", x, y, cycleGap-2), X: x + 14, Y: y + cycleGap/2 + 2,
			Kind: story.EdgeName(e.Kind), Evidence: textfmt.Clip(textfmt.Printable(e.Evidence), 240)}
		if i == len(edges)-1 {
			edge.Path = fmt.Sprintf("M%g %gv32q0 10 -10 10H22q-10 0 -10 -10V40q0 -10 10 -10H%g", x, y, cycleLeft-2)
		}
		c.Edges = append(c.Edges, edge)
		c.Width = max(c.Width, plot.Round1(edge.X+float64(len([]rune(edge.Evidence))+12)*letterWidth))
		c.Height = y + cycleGap
	}
	return c
}

func edgeClass(k verdict.EdgeKind) string {
	switch k {
	case verdict.EdgeWW, verdict.EdgeWR:
		return "reads"
	case verdict.EdgeRW:
		return "inferred"
	}
	return "realtime"
}

// drawTxn draws the transaction between two edges.
func drawTxn(h *history.History, in, out verdict.Edge, top float64) txnBox {
	o := &h.Ops[out.From]
	b := txnBox{X: cycleLeft, Y: top, W: 280, Name: story.TxnName(out.From), Who: fmt.Sprintf("client %d", o.Process)}
	if o.Outcome == history.Info {
		b.Who += ", outcome unknown"
	}
	x, y := 12.0, 2*mopLine
	for _, m := range mopLabels(h, h.TxnOf(o), in, out) {
		wide := float64(len([]rune(m.Text)))*mopLetter + 18
		if x+wide > mopsWidth {
			x, y = 12, y+mopLine
		}
		m.X, m.Y = plot.Round1(b.X+x), top+y
		x += wide
		b.Mops, b.W = append(b.Mops, m), max(b.W, plot.Round1(x))
	}
	b.H = y + 12
	return b
}

// mopLabels returns the micro-operations of a transaction; of a long one those that are involved.
func mopLabels(h *history.History, t history.Txn, in, out verdict.Edge) (labels []mopLabel) {
	for _, m := range t {
		reads := m.F.ReadOnly()
		labels = append(labels, mopLabel{Text: textfmt.Clip(textfmt.Printable(optext.Mop(h, m)), 100),
			Involved: m.Key == in.Key && reads == (in.Kind == verdict.EdgeWR) || m.Key == out.Key && reads == (out.Kind == verdict.EdgeRW)})
	}
	if len(labels) <= mostMopsEach {
		return labels
	}
	labels = slices.DeleteFunc(labels, func(m mopLabel) bool { return !m.Involved })
	labels = labels[:min(len(labels), mostMopsEach)]
	return append(labels, mopLabel{Text: fmt.Sprintf("and %d more", len(t)-len(labels))})
}
