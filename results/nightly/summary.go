package nightly

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// The files of a night.
const (
	summaryFile  = "summary.json"
	markdownFile = "summary.md"
	junitFile    = "junit.xml"
	pageFile     = rundir.PageFile
)

// Summary is what a night has shown.
type Summary struct {
	Schema   int           `json:"schema"`
	Date     string        `json:"date"`
	Started  time.Time     `json:"started"`
	Budget   time.Duration `json:"budget_ns"`
	Took     time.Duration `json:"took_ns"`
	Stages   []*Stage      `json:"stages"`
	Failures []Failure     `json:"failures"`
	// Thoroughness is nil for a night without simulated runs.
	Thoroughness *Thoroughness `json:"thoroughness,omitempty"`
	// Doubts are why the night may have missed something, as sentences.
	Doubts []string `json:"doubts"`
	// Notes are remarks that do not affect the verdict, as sentences.
	Notes []string      `json:"notes,omitempty"`
	Assay results.Build `json:"assay"`
	Path  string        `json:"path"`
}

// Stage is one kind of work, by cells.
type Stage struct {
	Name  string        `json:"name"`
	Took  time.Duration `json:"took_ns"`
	Cells []*Cell       `json:"cells"`
}

// Failure is a run that broke a promise, or failed.
type Failure struct {
	Stage   string           `json:"stage"`
	Cell    string           `json:"cell"`
	Claims  []checkers.Claim `json:"claims"`
	Reason  string           `json:"reason"`
	Command string           `json:"command"`
	Path    string           `json:"path"`
	Test    results.Test     `json:"test"`

	known *campaign.Known // the known failure that it repeats, if any
}

func (s *Summary) doubt(format string, args ...any) {
	s.Doubts = append(s.Doubts, fmt.Sprintf(format, args...))
}

// stage gives a stage by name, and begins it if it is new.
func (s *Summary) stage(name string) *Stage {
	for _, st := range s.Stages {
		if st.Name == name {
			return st
		}
	}
	s.Stages = append(s.Stages, &Stage{Name: name})
	return s.Stages[len(s.Stages)-1]
}

// runs is how many runs a stage has done.
func (s *Summary) runs(stage string) int {
	n := 0
	for _, st := range s.Stages {
		if st.Name == stage {
			for _, c := range st.Cells {
				n += c.Runs
			}
		}
	}
	return n
}

// total adds all cells up.
func (s *Summary) total() (t Cell) {
	for _, st := range s.Stages {
		for _, c := range st.Cells {
			t.Runs += c.Runs
			t.Ops += c.Ops
			t.Promises += c.Promises
			t.Broken += c.Broken
			t.Unknown += c.Unknown
			t.Failed += c.Failed
			t.Undecided += c.undecided()
		}
	}
	return t
}

// ExitStatus is as for all commands that judge; see package results.
func (s *Summary) ExitStatus() int {
	statuses := []int{tally.Held}
	for _, st := range s.Stages {
		for _, c := range st.Cells {
			statuses = append(statuses, c.status())
		}
	}
	if len(s.Doubts) > 0 || s.total().Promises == 0 {
		statuses = append(statuses, tally.Unknown)
	}
	return tally.Worst(statuses...)
}

// Word is the verdict of the night.
func (s *Summary) Word() string { return tally.Word(s.ExitStatus()) }

// write leaves the summary in all its forms.
func (s *Summary) write(all, dir string) error {
	nights, err := Nights(all)
	if err != nil {
		return err
	}
	if err := results.WriteJSON(filepath.Join(dir, summaryFile), s); err != nil {
		return err
	}
	if err := results.WriteFile(filepath.Join(dir, markdownFile), func(w io.Writer) error { return s.Markdown(w, nights) }); err != nil {
		return err
	}
	if err := results.WriteFile(filepath.Join(dir, pageFile), func(w io.Writer) error { return s.HTML(w, nights) }); err != nil {
		return err
	}
	return results.WriteFile(filepath.Join(dir, junitFile), s.JUnit)
}

// Nights reads the summaries of the nights in a directory, the oldest first. What
// is none is left out.
func Nights(dir string) ([]*Summary, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("nightly: reading the earlier nightly runs: %w", err)
	}
	var nights []*Summary
	for _, e := range entries {
		if s, err := Load(filepath.Join(dir, e.Name())); err == nil { // not every directory is a night's
			nights = append(nights, s)
		}
	}
	slices.SortStableFunc(nights, func(a, b *Summary) int { return a.Started.Compare(b.Started) })
	return nights, nil
}

// trend is how many nights the summary shows.
const trend = 14

// Counts says in a sentence or two what was done, and what came of it.
func (s *Summary) Counts() string {
	t := s.total()
	return fmt.Sprintf("%s with %s in %s of %s; %s of promised claims: %s broken, %s unknown. %s failed, %s undecided.",
		textfmt.Plural(t.Runs, "run"), textfmt.Plural(t.Ops, "operation"), textfmt.Span(s.Took.Round(time.Second)), textfmt.Span(s.Budget),
		textfmt.Plural(t.Promises, "check"), textfmt.Count(t.Broken), textfmt.Count(t.Unknown), textfmt.Plural(t.Failed, "run"), textfmt.Count(t.Undecided)) + s.Thoroughness.sentence()
}

// Markdown writes the summary for the page of a CI job; nights are the earlier
// ones.
func (s *Summary) Markdown(w io.Writer, nights []*Summary) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## Nightly run of %s: %s\n\n%s\n", s.Date, s.Word(), s.Counts())
	if len(s.Doubts) > 0 {
		b.WriteString("\n**Why the run is not green**\n\n")
		for _, d := range s.Doubts {
			fmt.Fprintf(&b, "- %s\n", results.MarkdownText(d))
		}
	}
	if len(s.Notes) > 0 {
		b.WriteString("\n**Notes**\n\n")
		for _, n := range s.Notes {
			fmt.Fprintf(&b, "- %s\n", results.MarkdownText(n))
		}
	}
	if len(s.Failures) > 0 {
		b.WriteString("\n**Failures**\n\n")
		for _, same := range alike(s.Failures) {
			f, more := same[0], ""
			if n := len(same) - 1; n > 0 {
				more = fmt.Sprintf(", with %s more like it", textfmt.Count(n))
			}
			fmt.Fprintf(&b, "- %s (%s): %s  \n  `%s`  \n  saved in %s%s\n", results.MarkdownText(f.Cell), f.Stage, results.MarkdownText(f.Reason),
				strings.ReplaceAll(f.Command, "`", "'"), results.MarkdownText(f.Path), more)
		}
	}
	b.WriteString("\n| stage | cells | runs | operations | checks | broken | unknown | failed | time |\n|---|---|---|---|---|---|---|---|---|\n")
	for _, st := range s.Stages {
		one := Summary{Stages: []*Stage{st}}
		t := one.total()
		fmt.Fprintf(&b, "| %s | %s | %s |\n", st.Name, counts(len(st.Cells), t.Runs, t.Ops, t.Promises, t.Broken, t.Unknown, t.Failed), textfmt.Span(st.Took.Round(time.Second)))
	}
	if len(nights) > 0 {
		b.WriteString("\n**Recent nightly runs**\n\n| date | verdict | runs | operations | broken | unknown | failed |\n|---|---|---|---|---|---|---|\n")
		for _, n := range append(nights[max(0, len(nights)-trend+1):], s) {
			t := n.total()
			fmt.Fprintf(&b, "| %s | %s | %s |\n", n.Date, n.Word(), counts(t.Runs, t.Ops, t.Broken, t.Unknown, t.Failed))
		}
	}
	_, err := io.WriteString(w, textfmt.Terminal(b.String())) // It is also printed to the log of a CI job.
	return err
}

// counts are cells of a table with a number each.
func counts(numbers ...int) string {
	cells := make([]string, len(numbers))
	for i, n := range numbers {
		cells[i] = textfmt.Count(n)
	}
	return strings.Join(cells, " | ")
}

// alike groups the failures that broke the same claims in the same cell, in their order.
func alike(all []Failure) [][]Failure {
	var groups [][]Failure
	for _, f := range all {
		i := slices.IndexFunc(groups, func(g []Failure) bool {
			return g[0].Stage == f.Stage && g[0].Cell == f.Cell && slices.Equal(g[0].Claims, f.Claims)
		})
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], f)
	}
	return groups
}
