package pictures

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// widestStep is the share of the time axis over which a line may join two samples.
const widestStep = 0.05

// DrawDivergence draws on how many keys the replicas differed, and leaves unmeasured times blank. It
// returns nil unless the replicas were compared at least twice.
func DrawDivergence(run *rundir.Run) *Strips {
	if run.Replicas == nil {
		return nil
	}
	h, samples := run.History, run.Replicas.Samples
	uncompared := func(x harness.Sample) bool { // older files have only the number of unread nodes
		nodes := len(run.Replicas.States)
		return x.Uncompared || nodes > 0 && nodes-x.Unread < 2
	}
	measured := slices.DeleteFunc(slices.Clone(samples), uncompared)
	if len(measured) < 2 {
		return nil
	}
	end := max(h.End(), samples[len(samples)-1].At, 1)
	s := plot.NewScale([][2]int64{{0, end}}, plot.Left, plot.Right, 0)
	const top, height = 26.0, 110.0
	p := &Strips{Frame: plot.NewFrame(), Top: top}
	p.Ticks, p.AxisY, p.Height = s.TimeTicks(90), top+height, top+height+38
	p.Chart = &plot.Chart{Left: plot.Left, Right: plot.Right, Top: top, Bottom: top + height,
		Title: "keys on which the replicas differ"}
	most := slices.MaxFunc(measured, func(a, b harness.Sample) int { return a.Differ - b.Differ }).Differ
	y := p.Chart.Linear(float64(most), 3)
	joined := func(i int) bool { // to the previous sample
		return i > 0 && i < len(samples) && !uncompared(samples[i-1]) && !uncompared(samples[i]) &&
			float64(samples[i].At-samples[i-1].At) <= widestStep*float64(end)
	}
	var line, dots, unread plot.Path
	for i, sample := range samples {
		x, y := s.X(sample.At), y(float64(sample.Differ))
		switch {
		case uncompared(sample):
		case joined(i):
			line.To('L', x, y)
		case joined(i + 1):
			line.To('M', x, y)
		default:
			dots.To('M', x, y)
			dots.To('L', x, y)
		}
		if sample.Unread > 0 {
			p.HasUnread = true
			unread.To('M', x, p.AxisY)
			unread.To('L', x, p.AxisY-4)
		}
	}
	p.Line, p.Dots, p.Unread = line.String(), dots.String(), unread.String()
	for i := range h.Faults[:min(len(h.Faults), MostFaults)] {
		f := &h.Faults[i]
		p.Bands = append(p.Bands, faultBand(run, f, s, min(f.End, end)))
	}
	p.Description = describeDivergence(h, measured, most)
	p.edges(h, s)
	return p
}

// describeDivergence states what the samples show, and which times they cover.
func describeDivergence(h *history.History, samples []harness.Sample, most int) string {
	first, last := samples[0], samples[len(samples)-1]
	text := fmt.Sprintf("In %s from %s to %s, ", textfmt.Plural(len(samples), "sample"),
		textfmt.Span(time.Duration(first.At)), textfmt.Span(time.Duration(last.At)))
	if most == 0 {
		text += "the replicas that responded agreed."
	} else {
		text += fmt.Sprintf("replicas differed on at most %s, and on %s in the last.",
			textfmt.Plural(most, "key"), textfmt.Plural(last.Differ, "key"))
	}
	underFault := func(x harness.Sample) bool {
		return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.Start <= x.At && x.At < f.End })
	}
	switch {
	case first.At >= h.End():
		text += " They were not compared while the clients ran."
	case len(h.Faults) > 0 && !slices.ContainsFunc(samples, underFault):
		text += " They were not compared during a fault."
	case most > 0:
		text += " A write in progress counts as a difference."
	}
	return text
}
