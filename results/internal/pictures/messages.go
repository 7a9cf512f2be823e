package pictures

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// This file draws the events of a Spacetime.

// spaceLabel is a text with the points at which it may stand, the best first.
type spaceLabel struct {
	text    spaceText
	points  [][2]float64
	once    string // labels that have this in common are one
	version bool
}

// What happens at a node, in a word.
var spaceWords = map[string]string{"crash": "killed", "power": "loses power", "boot": "starts", "pause": "paused",
	"resume": "resumes", "clock": "clock changed",
	"wipe": "disk wiped", "spoil": "record corrupted"}

// draw draws the events. Labels are placed by priority: the nodes' values, the versions in messages, and then the
// rest.
func (p *Spacetime) draw(h *history.History, events []rundir.TraceEvent) {
	for i := range events {
		e := &events[i]
		if _, within := p.nodes[e.Node]; !within {
			continue
		}
		switch e.Kind {
		case "send", "ask", "reply":
			p.began[underWay(e.Kind, e)] = *e
		case "request", "answer":
			p.drawCall(h, e)
		case "deliver", "drop":
			p.drawMessage(e, slices.ContainsFunc(events[i:],
				func(x rundir.TraceEvent) bool { return x.Kind == "held" && x.Node == e.Node && x.At == e.At }))
		case "held":
			p.holds[e.Node] = *e
			p.drawHeld(e, "held", "")
		case "synced":
			p.mark(e, "synced", fmt.Sprintf("node %d: %s at %s",
				e.Node, strings.TrimSpace(textfmt.Printable(e.File)+" durable"), instant(e.At)))
		case "write":
			p.mark(e, "write", fmt.Sprintf("node %d writes %s to %s at offset %d, at %s",
				e.Node, textfmt.Plural(int(e.Length), "byte"), textfmt.Printable(e.File), e.Offset, instant(e.At)))
		default:
			p.drawEvent(e)
		}
	}
	p.labels = xslices.MatchingFirst(p.labels, func(l spaceLabel) bool { return l.version })
	for _, l := range p.labels {
		p.label(l.text, l.points)
	}
}

func underWay(kind string, e *rundir.TraceEvent) string { return kind + strconv.FormatUint(e.ID, 10) }

func instant(at int64) string { return story.Stamp(at, 6) + " s" }

// labelOf returns the full and the short label of a message. Both end in its version.
func (p *Spacetime) labelOf(e *rundir.TraceEvent) (whole, short string) {
	version := " " + p.versions.text(e.Version)
	return strings.TrimSpace(e.Label + version), strings.TrimSpace(textfmt.Clip(e.Label, 36) + version)
}

// drawCall draws the way of a client's request to a node, or of the answer back.
func (p *Spacetime) drawCall(h *history.History, e *rundir.TraceEvent) {
	kind := map[string]string{"request": "ask", "answer": "reply"}[e.Kind]
	from, ok := p.began[underWay(kind, e)]
	if !ok || len(e.Ops) != 1 {
		return
	}
	process := h.Ops[e.Ops[0]].Process
	client, node := p.lanes[process]+barHeight/2, p.nodes[e.Node]-2
	label, short := p.labelOf(e)
	title := fmt.Sprintf("%s: client %d and node %d\n%s–%s", label, process, e.Node, story.Stamp(from.At, 6), instant(e.At))
	if e.Kind == "request" {
		p.arrow("client", p.scale.X(from.At), client, p.scale.X(e.At), node, title, from.Stack)
		if strings.Contains(e.Label, "/") || e.Version != "" { // the operation's bar says no path and no version
			text := spaceText{Class: "other", Text: short}
			p.labelMessage(spaceLabel{text: text, once: underWay(kind, e), version: e.Version != ""},
				p.scale.X(from.At), client, p.scale.X(e.At), node)
		}
	} else {
		p.arrow("client", p.scale.X(from.At), node, p.scale.X(e.At), client, title, from.Stack)
	}
}

// drawMessage draws a message between nodes at its last event. A message that changed nothing because its version
// was outdated often explains the violation.
func (p *Spacetime) drawMessage(e *rundir.TraceEvent, changed bool) {
	from, ok := p.began[underWay("send", e)]
	if !ok {
		return // it was sent before the trace begins
	}
	class, end := "", ""
	switch {
	case e.Kind == "drop":
		class, end = "lost", "\nlost: "+e.Note
	case len(e.Ops) == 0:
		class = "other"
	}
	label, short := p.labelOf(&from)
	p.HasVersion = p.HasVersion || from.Version != ""
	x0, y0, x1, y1 := p.scale.X(from.At), p.nodes[e.Peer], p.scale.X(e.At), p.nodes[e.Node]
	p.arrow(class, x0, y0, x1, y1, fmt.Sprintf("%s from node %d to node %d\n%s–%s (%s)%s", label, e.Peer, e.Node,
		story.Stamp(from.At, 6), instant(e.At), textfmt.Span(time.Duration(e.At-from.At)), end), from.Stack)
	p.labelMessage(spaceLabel{text: spaceText{Class: class, Text: short}, once: fmt.Sprint(e.Peer, from.At, label),
		version: from.Version != ""}, x0, y0, x1, y1)
	if has := p.holds[e.Node]; class == "" && !changed && p.versions.older(from.Version, has.Version) {
		has.At = e.At
		p.drawHeld(&has, "kept", "keeps ")
	}
}

// labelMessage finds label positions on an arrow that avoid the nodes' lines. A broadcast is labelled once.
func (p *Spacetime) labelMessage(l spaceLabel, x0, y0, x1, y1 float64) {
	for _, part := range []float64{0.5, 0.35, 0.65, 0.25, 0.75, 0.15, 0.85} {
		y := y0 + (y1-y0)*part
		crossed := false
		for _, line := range p.nodes {
			crossed = crossed || math.Abs(line-y) < 9
		}
		if !crossed {
			l.points = append(l.points, [2]float64{x0 + (x1-x0)*part, y + 4})
		}
	}
	for i := range p.labels {
		if p.labels[i].once == l.once {
			p.labels[i].points = append(p.labels[i].points, l.points...)
			return
		}
	}
	p.labels = append(p.labels, l)
}

// drawHeld marks a node's new or unchanged value.
func (p *Spacetime) drawHeld(e *rundir.TraceEvent, class, still string) {
	p.HasVersion = p.HasVersion || e.Version != ""
	text := strings.TrimSpace(still + textfmt.Clip(e.Label, 24) + " " + p.versions.text(e.Version))
	title := fmt.Sprintf("node %d holds %s from %s", e.Node, text, instant(e.At))
	if still != "" {
		title = fmt.Sprintf("node %d %s at %s: the received version is older", e.Node, text, instant(e.At))
	}
	p.mark(e, class, title)
	x, y := p.scale.X(e.At), p.nodes[e.Node]
	left := x - 5 - plot.Bold(text)
	p.label(spaceText{Class: "holds", Text: text}, [][2]float64{{x + 5, y - 7}, {x + 5, y + 15}, {left, y - 7}, {left, y + 15}})
}

// drawEvent marks what a fault did to a node.
func (p *Spacetime) drawEvent(e *rundir.TraceEvent) {
	word, ok := spaceWords[e.Kind]
	if !ok {
		return
	}
	title := fmt.Sprintf("node %d %s at %s", e.Node, word, instant(e.At))
	if e.Note != "" {
		title += " (" + e.Note + ")"
	}
	p.mark(e, "fault", title)
	x, y := p.scale.X(e.At), p.nodes[e.Node]
	p.label(spaceText{Class: "event", Text: word}, [][2]float64{{x + 5, y + 15}, {x + 5, y - 7}, {x + 5, y + 26}})
}

func (p *Spacetime) mark(e *rundir.TraceEvent, class, title string) {
	tip, stack := p.list(title, e.Stack)
	p.Marks = append(p.Marks, spaceMark{X: plot.Round1(p.scale.X(e.At)), Y: p.nodes[e.Node], Class: class, Title: tip, Stack: stack})
}

// label places a text at the first free position. If there is none, the text appears only in the tooltip.
func (p *Spacetime) label(t spaceText, points [][2]float64) {
	wide := plot.Wide(t.Text)
	if t.Class == "holds" || t.Class == "event" {
		wide = plot.Bold(t.Text)
	}
	for _, at := range points {
		if at[0]+wide < p.Width && p.room.Take(at[0]-3, at[1]-10, wide+6, 13) {
			t.X, t.Y = plot.Round1(at[0]), plot.Round1(at[1])
			p.Texts = append(p.Texts, t)
			return
		}
	}
}

// list adds an event to the list. It returns its tooltip, and the number in p.Stacks of its stack, or 0.
func (p *Spacetime) list(title string, traced int) (tip string, stack int) {
	tip = title
	if 0 < traced && traced <= len(p.traced) {
		s := p.traced[traced-1]
		for _, f := range s.Main(tipFrames) {
			tip += "\n" + f.Brief()
		}
		text := s.String()
		p.Stacks = xslices.AppendNew(p.Stacks, text)
		stack = slices.Index(p.Stacks, text) + 1
	}
	if len(p.Listed) == mostMessages {
		p.More++
	} else {
		p.Listed = append(p.Listed, listed{strings.ReplaceAll(title, "\n", ", "), stack})
	}
	return tip, stack
}

// arrow draws a message, with a head or a cross at its end.
func (p *Spacetime) arrow(class string, x0, y0, x1, y1 float64, title string, traced int) {
	tip, stack := p.list(title, traced)
	if len(p.Arrows) == mostArrows {
		return
	}
	var d plot.Path
	d.To('M', x0, y0)
	d.To('L', x1, y1)
	if class == "lost" {
		d.To('M', x1-3.5, y1-3.5)
		d.To('L', x1+3.5, y1+3.5)
		d.To('M', x1-3.5, y1+3.5)
		d.To('L', x1+3.5, y1-3.5)
	} else {
		long := max(1, math.Hypot(x1-x0, y1-y0))
		ux, uy := 7*(x1-x0)/long, 7*(y1-y0)/long
		d.To('M', x1-ux-uy*0.45, y1-uy+ux*0.45)
		d.To('L', x1, y1)
		d.To('L', x1-ux+uy*0.45, y1-uy-ux*0.45)
	}
	p.Arrows = append(p.Arrows, arrow{Class: class, Path: d.String(), Title: tip, Stack: stack})
}
