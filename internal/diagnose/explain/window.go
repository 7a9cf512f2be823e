package explain

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/base/redact"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/internal/domain/optext"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	maxOccurrences = 50      // of each list
	maxText        = 300     // characters of an occurrence
	maxShapes      = 100_000 // that are counted
)

// describeWindow adds what the original run did in the window.
func (x *explainer) describeWindow(ctx context.Context, w *rundir.Rise) {
	if err := x.addTimeline(w); err != nil {
		w.Notes = append(w.Notes, fmt.Sprintf("The logs could not be read: %v.", err))
	}
	if err := x.addMessages(ctx, w); ctx.Err() != nil {
		w.Notes = append(w.Notes, "The search ended before the messages were recorded.")
	} else if err != nil {
		w.Notes = append(w.Notes, fmt.Sprintf("The messages could not be recorded: %v.", err))
	}
}

func (x *explainer) addTimeline(w *rundir.Rise) error {
	v := timeline.Violation{Result: x.broken}
	for _, s := range results.Steps(x.run, x.broken) {
		v.Steps = append(v.Steps, timeline.Operation(s))
	}
	t, err := timeline.Open(x.run, v)
	if err != nil {
		return err
	}
	defer t.Close()
	filter := timeline.Filter{Window: timeline.Window{From: int64(w.From), To: int64(w.To)}}
	w.Active = xslices.Map(t.Active(filter), optext.FaultName)
	var logs groups
	for e, err := range t.Entries(filter) {
		if err != nil {
			return err
		}
		line, _, _ := strings.Cut(e.Text, "\n")
		o := rundir.Occurrence{At: time.Duration(e.At), Kind: string(e.Kind), Node: e.Node, Text: textfmt.Clip(line, maxText), Count: 1}
		switch {
		case e.Kind == timeline.Log && t.Aligned:
			logs.add(o, fmt.Sprint(o.Node, withoutNumbers(o.Text)))
		case e.Kind != timeline.Log && !e.Confirms && len(w.Events) < maxOccurrences:
			w.Events = append(w.Events, o)
		}
	}
	w.Logs = logs.first(func(a, b *group) int { return cmp.Compare(a.At, b.At) })
	if !t.Aligned {
		w.Notes = append(w.Notes, "Log lines are omitted, because the run did not record their times on the history's clock.")
	}
	return nil
}

// addMessages repeats the run up to the end of the window. A message is unusual if few like it
// preceded the window.
func (x *explainer) addMessages(ctx context.Context, w *rundir.Rise) error {
	s, secrets := x.spec, redact.New(x.spec.Subject.Secrets)
	s.Cutoff.Load = min(w.To, x.end())
	var messages groups
	_, err := experiment.Execute(ctx, s, experiment.Options{Clients: x.Execution.Clients, Messages: func(e results.TraceEvent) {
		at := time.Duration(e.At - x.origin)
		if at > w.To {
			return
		}
		shape := fmt.Sprint(e.Kind, e.Node, e.Peer, withoutNumbers(e.Label))
		if at < w.From {
			messages.of(shape).earlier++
			return
		}
		messages.add(rundir.Occurrence{At: at, Kind: e.Kind, Node: e.Node,
			Text: textfmt.Clip(secrets.Text(messageText(&e)), maxText), Count: 1}, shape)
	}})
	if err == nil {
		w.Messages = messages.first(func(a, b *group) int { return cmp.Or(a.earlier-b.earlier, cmp.Compare(a.At, b.At)) })
	}
	return err
}

func messageText(e *results.TraceEvent) string {
	label := e.Label
	if e.Version != "" {
		label += " @" + e.Version
	}
	switch e.Kind {
	case sim.EventRequest.String():
		return fmt.Sprintf("client → n%d: %s", e.Node, label)
	case sim.EventReply.String():
		return fmt.Sprintf("n%d → client: %s", e.Node, label)
	case sim.EventDrop.String():
		return fmt.Sprintf("n%d → n%d, dropped (%s): %s", e.Peer, e.Node, e.Note, label)
	}
	return fmt.Sprintf("n%d → n%d: %s", e.Peer, e.Node, label)
}

func withoutNumbers(text string) string {
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, textfmt.Clip(text, maxText))
}

// groups counts occurrences by their shape. The zero value is empty.
type groups struct {
	byShape map[string]*group
	seen    []*group // in the window
}

type group struct {
	rundir.Occurrence
	earlier int // occurrences before the window
}

func (g *groups) of(shape string) *group {
	if g.byShape == nil {
		g.byShape = map[string]*group{}
	}
	found := g.byShape[shape]
	if found == nil {
		if found = new(group); len(g.byShape) < maxShapes {
			g.byShape[shape] = found
		}
	}
	return found
}

func (g *groups) add(o rundir.Occurrence, shape string) {
	if found := g.of(shape); found.Count > 0 {
		found.Count++
	} else if len(g.seen) < maxShapes {
		found.Occurrence, g.seen = o, append(g.seen, found)
	}
}

// first returns the first occurrences in an order.
func (g *groups) first(order func(a, b *group) int) (list []rundir.Occurrence) {
	slices.SortStableFunc(g.seen, order)
	for _, found := range g.seen[:min(len(g.seen), maxOccurrences)] {
		list = append(list, found.Occurrence)
	}
	return list
}
