package story

import (
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results/internal/command"
	"github.com/assay-chaos/assay/results/rundir"
)

// Explained is an explanation in words, for the terminal and the page.
type Explained struct {
	Finding string // when the failure was decided, or why that is not known
	Method  string
	Curve   []CurveRow
	Active  []string
	Lists   []OccurrenceList
	Notes   []string
	// Compared describes the ranking, or says why there is none. It is empty outside the program world.
	Compared string
	Suspects []SuspectRow
	Caveat   string // on the ranking
}

// CurveRow is a range of forks.
type CurveRow struct {
	rundir.Chance
	When, Count, Interval string
	InWindow              bool
}

// OccurrenceList is one kind of event in the window.
type OccurrenceList struct {
	Title string
	Rows  []OccurrenceRow
	More  int
}

// OccurrenceRow is an occurrence. Times is empty if it happened once.
type OccurrenceRow struct{ When, Text, Times string }

// SuspectRow is a ranked function. Name and Place omit the directories of Function and File.
type SuspectRow struct {
	rundir.Suspect
	Position, Name, Place, Estimate, Counts string
}

// Explain puts an explanation into words, with at most so many rows of each list and of the ranking.
func Explain(e *rundir.Explanation, occurrences, suspects int) Explained {
	x := Explained{Finding: finding(e), Method: method(e)}
	w := e.Window
	for _, c := range e.Curve {
		when := Between(int64(c.From), int64(c.To), 3)
		if c.From == c.To {
			when = instant(c.From)
		}
		x.Curve = append(x.Curve, CurveRow{c, when, fmt.Sprintf("%s/%s", textfmt.Count(c.Failed), textfmt.Count(c.Runs)),
			fmt.Sprintf("%.0f–%.0f %%", math.Floor(100*c.Low), math.Ceil(100*c.High)), w != nil && c.To > w.From && c.From < w.To})
	}
	if w != nil {
		x.Active, x.Notes = w.Active, slices.Clone(w.Notes)
		x.addList("Events in the window", faultsFirst(w.Events, occurrences), occurrences)
		x.addList("Log lines in the window", w.Logs, occurrences)
		x.addList("Messages in the window, the most unusual first", w.Messages, occurrences)
	}
	if e.OtherCode > 0 {
		x.Notes = append(x.Notes, fmt.Sprintf("%s broke %s with another code, which does not count as this failure.", continuations(e.OtherCode), e.Claim))
	}
	if e.Errors > 0 {
		x.Notes = append(x.Notes, fmt.Sprintf("%s could not be completed: %s", continuations(e.Errors), textfmt.Clip(e.Error, 300)))
	}
	if e.Ranking != nil {
		x.addRanking(e.Ranking, suspects)
	}
	return x
}

func instant(t time.Duration) string { return Stamp(int64(t), 3) + " s" }
func continuations(n int) string     { return textfmt.Plural(n, "continuation") }

func finding(e *rundir.Explanation) string {
	kind := failure.Kind{Claim: e.Claim, Code: e.Code}
	switch w := e.Window; {
	case w != nil:
		change := "was decided"
		if 10*w.After.Failed < 7*w.After.Runs {
			change = "became more likely"
		}
		return fmt.Sprintf("The failure of %s %s between %s and %s. It recurred in %s of %s from before that window, and in %s of %s from after it.",
			kind, change, instant(w.From), instant(w.To), textfmt.Count(w.Before.Failed), continuations(w.Before.Runs), textfmt.Count(w.After.Failed), textfmt.Count(w.After.Runs))
	case e.FromStart:
		return fmt.Sprintf("No moment decided the failure of %s: it recurs in most continuations from the start of the run, which have no faults.", kind)
	}
	return fmt.Sprintf("The continuations do not show when the failure of %s was decided. A larger --for or --runs may find a window.", kind)
}

func method(e *rundir.Explanation) string {
	text := "A continuation repeats the run up to a fork, and goes on with another seed. Active faults end as planned, and no new fault begins."
	if e.Horizon > 0 {
		text += fmt.Sprintf(" The load of each continuation ends at %s.", instant(e.Horizon))
	}
	if e.Interrupted {
		text += " The search was interrupted."
	}
	return text
}

// faultsFirst reorders events so that the first n are those to show, in order of time. Faults, heals,
// restarts and crashes are preferred to phases and to the steps of the counterexample.
func faultsFirst(events []rundir.Occurrence, n int) []rundir.Occurrence {
	minor := func(o rundir.Occurrence) bool { return o.Kind == "phase" || o.Kind == "step" }
	room := n - len(slices.DeleteFunc(slices.Clone(events), minor)) // for minor events
	var shown, rest []rundir.Occurrence
	for _, o := range events {
		if minor(o) {
			if room--; room < 0 {
				rest = append(rest, o)
				continue
			}
		}
		shown = append(shown, o)
	}
	return append(shown, rest...)
}

func (x *Explained) addList(title string, all []rundir.Occurrence, most int) {
	if len(all) == 0 {
		return
	}
	list := OccurrenceList{Title: title, More: max(0, len(all)-most)}
	for _, o := range all[:len(all)-list.More] {
		row := OccurrenceRow{When: instant(o.At), Text: textfmt.Printable(o.Text)}
		if o.Kind == "log" {
			row.Text = fmt.Sprintf("n%d: %s", o.Node, row.Text)
		}
		if o.Count > 1 {
			row.Times = "×" + textfmt.Count(o.Count)
		}
		list.Rows = append(list.Rows, row)
	}
	x.Lists = append(x.Lists, list)
}

var sourceWords = map[rundir.SourceKind]string{
	rundir.SameFaults:  "with the same faults",
	rundir.OtherFaults: "with redrawn faults",
	rundir.NoFaults:    "without new faults",
	rundir.AfterWindow: "forked after the window",
}

func (x *Explained) addRanking(r *rundir.Ranking, most int) {
	groups := fmt.Sprintf("%d failing and %d passing continuations", r.Failing, r.Passing)
	if r.Executed == 0 {
		x.Compared = fmt.Sprintf("No functions are ranked, because %s are too few to compare.", groups)
		return
	}
	var sources []string
	for _, s := range r.Sources {
		sources = append(sources, fmt.Sprintf("%d and %d %s", s.Failing, s.Passing, sourceWords[s.Kind]))
		if s.Kind == rundir.NoFaults && 2*s.Passing > r.Passing {
			x.Caveat += " Most passing continuations lack the fault, so all code that reacts to it scores high."
		}
		if s.Kind == rundir.AfterWindow {
			x.Caveat += " Continuations that forked after the window share its events, so the intervals are too narrow."
		}
	}
	if len(r.Sources) == 1 {
		groups += " " + sourceWords[r.Sources[0].Kind]
	} else {
		groups += " (" + strings.Join(sources, ", ") + ")"
	}
	x.Compared = fmt.Sprintf("From %s to %s, %s ran %s.", instant(r.Since), instant(r.Until), groups, textfmt.Plural(r.Executed, "function"))
	if len(r.Functions) == 0 {
		x.Compared, x.Caveat = x.Compared+" The failing ones ran none of them more.", ""
		return
	}
	for i, s := range r.Functions[:min(len(r.Functions), most)] {
		row := SuspectRow{Suspect: s, Position: fmt.Sprint(s.Rank), Name: withoutPath(s.Function), Place: fmt.Sprintf("%s:%d", path.Base(s.File), s.Line),
			Estimate: fmt.Sprintf("%.2f (%.2f to %.2f)", s.Score, s.Low, s.High), Counts: meanCount(s.Failing) + " vs " + meanCount(s.Passing)}
		if s.Rank <= i || i+1 < len(r.Functions) && r.Functions[i+1].Rank == s.Rank {
			row.Position += "="
		}
		if !s.Significant {
			row.Estimate += "?"
		}
		x.Suspects = append(x.Suspects, row)
	}
	x.Caveat = "A score of 1 means that only failing continuations ran the line, and 0 that both ran it equally often." + x.Caveat
	if slices.ContainsFunc(x.Suspects, func(s SuspectRow) bool { return !s.Significant }) {
		x.Caveat += " Among this many lines, a score marked ? may be chance."
	}
	last := x.Suspects[len(x.Suspects)-1].Rank
	if tied := slices.DeleteFunc(slices.Clone(r.Functions[len(x.Suspects):]), func(s rundir.Suspect) bool { return s.Rank != last }); len(tied) > 0 {
		more := textfmt.Count(len(tied))
		if len(r.Functions) == rundir.MaxSuspects && r.Functions[rundir.MaxSuspects-1].Rank == last {
			more = "at least " + more
		}
		x.Caveat += fmt.Sprintf(" Rank %d has %s more.", last, more)
	}
}

// withoutPath removes the import path from a function's name, except for its last element. A major
// version does not count as an element.
func withoutPath(function string) string {
	name, _, _ := strings.Cut(function, "[") // type arguments have paths too
	dir, rest := path.Split(name)
	if version, _, _ := strings.Cut(rest, "."); dir != "" && len(version) > 1 && strings.TrimRight(version, "0123456789") == "v" {
		return path.Base(dir) + function[len(dir)+len(version):]
	}
	return function[len(dir):]
}

func meanCount(n float64) string {
	if n < 10 {
		return fmt.Sprintf("%.2g", n)
	}
	return textfmt.Count(int(math.Round(n)))
}

const (
	explanationWidth = 80
	barWidth         = 31
)

// ExplanationStory returns an explanation as plain text of at most 80 columns.
func ExplanationStory(e *rundir.Explanation) string {
	x, b := Explain(e, 5, 10), text{width: explanationWidth}
	b.wrap("", "", x.Finding)
	b.WriteString("\n")
	rows := [][]string{{"  fork at", "failed", "95 %", "0" + textfmt.Spaces(barWidth-6) + "100 %"}}
	for _, c := range x.Curve {
		mark := "  "
		if c.InWindow {
			mark = "> "
		}
		rows = append(rows, []string{mark + c.When, c.Count, c.Interval, bar(&c.Chance)})
	}
	b.WriteString(textfmt.Columns(math.MaxInt, rows))
	b.wrap("", "", x.Method)
	if len(x.Active) > 0 {
		b.WriteString("\nActive faults\n")
	}
	for _, f := range x.Active {
		b.wrap("  ", "    ", f)
	}
	for _, list := range x.Lists {
		fmt.Fprintf(&b, "\n%s\n", list.Title)
		for _, o := range list.Rows {
			b.clipped("  "+o.When+"  "+o.Text, o.Times)
		}
		if list.More > 0 {
			fmt.Fprintf(&b, "  and %d more\n", list.More)
		}
	}
	if len(x.Suspects) > 0 {
		b.WriteString("\nFunctions that failing continuations ran more, with score and 95 % interval\n")
	}
	for _, s := range x.Suspects {
		b.clipped(fmt.Sprintf("  %-4s%-22s %s", s.Position, s.Estimate, textfmt.Printable(s.Name)), textfmt.Clip(textfmt.Printable(s.Place), 26))
	}
	if x.Compared != "" {
		if len(x.Suspects) == 0 {
			b.WriteString("\n")
		}
		b.wrap("", "", x.Compared+" "+x.Caveat)
	}
	for _, note := range x.Notes {
		b.wrap("", "", note)
	}
	return textfmt.Terminal(b.String())
}

// storyExplainCommand adds the command that explains a saved failure of a simulated run.
func storyExplainCommand(b *text, run *rundir.Run) {
	simulated := run.Test.World == "sim" || run.Test.World == "program"
	if !simulated || run.Path == "" || len(run.Test.Replay) == 0 || BrokenResults(run) == nil {
		return
	}
	words := GoTestCommand(run, "explain")
	if words == nil {
		words = command.With("explain", run.Path)
	}
	fmt.Fprintf(b, "Explain it:     %s\n", textfmt.Printable(textfmt.Command(words)))
}

// clipped writes one line, and shortens its start so that the end, which may be empty, fits.
func (t *text) clipped(start, end string) {
	if end != "" {
		end = "  " + end
	}
	t.WriteString(textfmt.Clip(start, t.width-len([]rune(end))-1) + end + "\n")
}

// bar draws a chance and its interval on a scale from 0 to 1.
func bar(c *rundir.Chance) string {
	column := func(p float64) int { return int(math.Round(p * (barWidth - 1))) }
	line := []rune(strings.Repeat("·", barWidth))
	for i := column(c.Low); i <= column(c.High); i++ {
		line[i] = '─'
	}
	line[column(float64(c.Failed)/float64(c.Runs))] = '●'
	return string(line)
}
