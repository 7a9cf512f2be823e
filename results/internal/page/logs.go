package page

import (
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/timeline"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// The limits of the log view, which bound the size of the page.
const (
	mostLogBytes  = 128 << 10
	mostLogEvents = 300
	mostEntryText = 16 << 10 // characters
)

// logView is the merged timeline of a run, as far as the page holds it.
type logView struct {
	Notes   []string
	Command string
	Nodes   []logChoice
	Windows []logWindow // by violation
	Rows    []logRow
}

// logChoice is a node or a role.
type logChoice struct{ Name, Nodes string }

// logWindow is the default window of a violation. Its bounds are seconds, or empty.
type logWindow struct {
	Claim         checkers.Claim
	From, To, Why string
}

type logRow struct {
	ID           string // of the first row of a step
	At           string // exact seconds; "" if unknown
	Time, Source string
	Kind         timeline.Kind
	Nodes        string
	Claim        checkers.Claim
	Text         string
}

// logAnchor names the row of a violation's step.
func logAnchor(violation, step int) string { return fmt.Sprintf("log-%d-%d", violation, step) }

// addLogs adds the log view, if the run has logs. If they cannot be read, the view says so.
func (m *pageModel) addLogs(run *rundir.Run) {
	if len(run.Logs) == 0 {
		return
	}
	m.Log = &logView{Command: story.LogsCommand(run)}
	if err := m.Log.read(run, m.Violations); err != nil {
		m.Log = &logView{Command: m.Log.Command, Notes: []string{"The logs cannot be shown: " + textfmt.Printable(err.Error()) + "."}}
	}
}

func (v *logView) read(run *rundir.Run, shown []violationView) error {
	var violations []timeline.Violation
	for _, s := range shown {
		x := timeline.Violation{Result: s.Result}
		for _, step := range s.Steps {
			x.Steps = append(x.Steps, timeline.Operation(step))
		}
		violations = append(violations, x)
	}
	t, err := timeline.Open(run, violations...)
	if err != nil {
		return err
	}
	defer t.Close()
	var moments []int64
	for i := range max(1, len(shown)) {
		focus := t.Focus(i)
		moments = append(moments, focus.Moments...)
		if i < len(shown) {
			v.Windows = append(v.Windows, logWindow{shown[i].Result.Claim, bound(focus.From), bound(focus.To), focus.Why})
		}
	}
	entries, omitted, err := t.Excerpt(moments, mostLogBytes, mostLogEvents)
	if err != nil {
		return err
	}
	v.Notes = t.Notes
	if size := t.LogBytes(); size > mostLogBytes {
		v.Notes = append(v.Notes, fmt.Sprintf("The logs have %s bytes. This page holds at most %d KiB of them, near "+
			"the steps or faults, and marks what it omits. The command below reads all of them.",
			textfmt.Count(int(size)), mostLogBytes>>10))
	}
	if omitted > 0 {
		v.Notes = append(v.Notes, fmt.Sprintf("This page omits %s of faults and restarts, which the command below "+
			"prints.", textfmt.Plural(omitted, "event")))
	}
	for _, n := range t.Nodes() {
		v.Nodes = append(v.Nodes, logChoice{fmt.Sprint("n", n), fmt.Sprint(n)})
	}
	for _, r := range t.Roles() {
		v.Nodes = append(v.Nodes, logChoice{textfmt.Printable(r.Name), nodeList(r.Nodes)})
	}
	v.addRows(t, entries, shown)
	return nil
}

func (v *logView) addRows(t *timeline.Timeline, entries []timeline.Entry, shown []violationView) {
	anchors := map[string]bool{}
	for _, e := range entries {
		text := textfmt.Clip(strings.TrimRight(timeline.Display(e.Text), "\n"), mostEntryText)
		row := logRow{At: bound(e.At), Time: t.Time(e.At), Source: e.Source(), Kind: e.Kind, Nodes: nodeList(e.Nodes),
			Claim: e.Claim, Text: text}
		if e.Node >= 0 && e.Kind != timeline.Step {
			row.Nodes = fmt.Sprint(e.Node)
		}
		for _, s := range shown {
			if id := logAnchor(s.Number, e.Step); e.Kind == timeline.Step && s.Result.Claim == e.Claim && !anchors[id] {
				row.ID, anchors[id] = id, true
			}
		}
		v.Rows = append(v.Rows, row)
	}
}

// bound formats a time exactly, or as "" if it stands for no bound.
func bound(at int64) string {
	if at == timeline.Beginning || at == timeline.End {
		return ""
	}
	return timeline.Seconds(at)
}
