package nightly

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/util/textfmt"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/results/trial"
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

// Cell is the runs of one setting under one mix of faults.
type Cell struct {
	Name string `json:"name"`
	Runs int    `json:"runs"`
	Ops  int    `json:"operations"`
	// Promises is how many answers there were to claims that should hold,
	// Broken and Unknown how many of these were bad.
	Promises int `json:"promises"`
	Broken   int `json:"broken"`
	Unknown  int `json:"unknown"`
	Failed   int `json:"failed"` // runs that failed themselves
	// Why describes the first of the gravest problems: a broken promise, then a failed run, then
	// an unknown answer. Command repeats that run, if it is known.
	Why     string `json:"why,omitempty"`
	Command string `json:"command,omitempty"`
	// Took is the sum of the runs' wall-clock times. It is 0 where they were not measured.
	Took time.Duration `json:"took_ns,omitempty"`
}

// gravity ranks the cell's worst problem. It is 0 if there is none.
func (c *Cell) gravity() int {
	switch {
	case c.Broken > 0:
		return 3
	case c.Failed > 0:
		return 2
	case c.Unknown > 0:
		return 1
	}
	return 0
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
}

func (s *Summary) note(format string, args ...any) {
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

// matrixStage is the name of the claims matrix among the stages.
const matrixStage = "matrix"

// under stands in the name of a cell between the setting and its faults.
const under = " under "

// noFault stands there for none.
const noFault = "no fault"

func cellName(s *experiment.Spec) string {
	faults := cmp.Or(s.Nemesis, noFault)
	name := s.Setting
	if d, err := s.Deployed(); err == nil && d.N > 0 {
		name += fmt.Sprintf(" %d/%d/%d", d.N, d.R, d.W)
		if s.Nodes > d.N {
			name += fmt.Sprintf(" on %d nodes", s.Nodes)
		}
	}
	return name + under + faults
}

// cell gives a cell by name, and begins it if it is new.
func (st *Stage) cell(name string) *Cell {
	at, found := slices.BinarySearchFunc(st.Cells, name, func(c *Cell, name string) int { return strings.Compare(c.Name, name) })
	if !found {
		st.Cells = slices.Insert(st.Cells, at, &Cell{Name: name})
	}
	return st.Cells[at]
}

// add counts a run. It says whether the run has to be kept: a promise was broken,
// or the run failed in a world where it cannot be had again.
func (st *Stage) add(s *experiment.Spec, out *trial.Outcome, runErr error) (worse bool, err error) {
	c := st.cell(cellName(s))
	c.Runs++
	problem := func(count *int, format string, args ...any) {
		before := c.gravity()
		if *count++; c.gravity() > before {
			c.Why = fmt.Sprintf("seed %d: ", s.Seed) + fmt.Sprintf(format, args...)
			c.Command = results.JoinCommand(s.Command())
		}
	}
	if runErr != nil {
		problem(&c.Failed, "%v", runErr)
		worse = true
	}
	if out == nil {
		return worse, nil
	}
	c.Ops += len(out.Run.History.Ops)
	promises, err := promised(s)
	if err != nil {
		return worse, err
	}
	for _, r := range out.Results {
		if promises[r.Claim] == "" {
			continue
		}
		c.Promises++
		switch r.Verdict {
		case checkers.Broken:
			problem(&c.Broken, "%s broken: %s", r.Claim, r.Reason)
			worse = true
		case checkers.Unknown:
			problem(&c.Unknown, "%s unknown: %s", r.Claim, r.Reason)
		}
	}
	return worse, nil
}

// addMatrix takes the cells of the matrix whose claims should hold, and tells of
// silent sentinels.
func (s *Summary) addMatrix(m *results.Matrix, took time.Duration) {
	st := s.stage(matrixStage)
	st.Took += took
	for _, row := range m.Rows {
		for j, c := range row.Cells {
			if c.State() == results.Silent {
				s.note("%s of %s under %s is silent: %s", row.Group, row.Name, m.Columns[j], c.Tell())
			}
			if c.Expected != results.Holds {
				continue
			}
			cell := st.cell(row.Name + under + m.Columns[j])
			before := cell.gravity()
			cell.Runs = max(cell.Runs, c.Runs+c.Failed)
			cell.Ops = max(cell.Ops, c.Ops)
			cell.Promises += c.Runs
			cell.Broken += c.Broken
			cell.Unknown += c.Unknown
			cell.Failed = max(cell.Failed, c.Failed)
			if c.State() == results.Surprise {
				f := Failure{Stage: st.Name, Cell: cell.Name, Claims: []checkers.Claim{checkers.Claim(row.Group)}, Reason: fmt.Sprintf("%s: %d of %d runs broke it; %s", row.Group, c.Broken, c.Runs, c.Note), Path: c.Path}
				if run, err := results.Load(c.Path); err == nil {
					f.Test, f.Command = run.Test, run.Test.ReplayCommand()
				}
				s.Failures = append(s.Failures, f)
				if cell.gravity() > before {
					cell.Why, cell.Command = f.Reason, f.Command
				}
			} else if cell.gravity() > before {
				cell.Why, cell.Command = c.Note, ""
			}
		}
	}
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
		}
	}
	return t
}

// ExitStatus is as for all commands that judge; see package results.
func (s *Summary) ExitStatus() int {
	switch t := s.total(); {
	case t.Broken > 0:
		return results.ExitBroken
	case t.Failed > 0:
		return results.ExitFailed
	case t.Unknown > 0 || len(s.Doubts) > 0 || t.Promises == 0:
		return results.ExitUnknown
	}
	return results.ExitHeld
}

// Word is the verdict of the night.
func (s *Summary) Word() string {
	switch s.ExitStatus() {
	case results.ExitHeld:
		return "held"
	case results.ExitBroken:
		return "broken"
	case results.ExitFailed:
		return "failed"
	}
	return "unknown"
}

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
		return nil, fmt.Errorf("nightly: reading the earlier nights: %w", err)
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
	return fmt.Sprintf("%s with %s in %s of %s; %s to claims that should hold: %s broken, %s unknown. %s failed.",
		textfmt.Plural(t.Runs, "run"), textfmt.Plural(t.Ops, "operation"), textfmt.Span(s.Took.Round(time.Second)), textfmt.Span(s.Budget),
		textfmt.Plural(t.Promises, "answer"), textfmt.Count(t.Broken), textfmt.Count(t.Unknown), textfmt.Plural(t.Failed, "run")) + s.Thoroughness.sentence()
}

// Markdown writes the summary for the page of a CI job; nights are the earlier
// ones.
func (s *Summary) Markdown(w io.Writer, nights []*Summary) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## Night of %s: %s\n\n%s\n", s.Date, s.Word(), s.Counts())
	if len(s.Doubts) > 0 {
		b.WriteString("\n**Not green because**\n\n")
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
		b.WriteString("\n**What broke**\n\n")
		for _, same := range alike(s.Failures) {
			f, more := same[0], ""
			if n := len(same) - 1; n > 0 {
				more = fmt.Sprintf(", with %s more like it", textfmt.Count(n))
			}
			fmt.Fprintf(&b, "- %s (%s): %s  \n  `%s`  \n  kept in %s%s\n", results.MarkdownText(f.Cell), f.Stage, results.MarkdownText(f.Reason),
				strings.ReplaceAll(f.Command, "`", "'"), results.MarkdownText(f.Path), more)
		}
	}
	b.WriteString("\n| stage | cells | runs | operations | answers | broken | unknown | failed | time |\n|---|---|---|---|---|---|---|---|---|\n")
	for _, st := range s.Stages {
		one := Summary{Stages: []*Stage{st}}
		t := one.total()
		fmt.Fprintf(&b, "| %s | %s | %s |\n", st.Name, counts(len(st.Cells), t.Runs, t.Ops, t.Promises, t.Broken, t.Unknown, t.Failed), textfmt.Span(st.Took.Round(time.Second)))
	}
	if len(nights) > 0 {
		b.WriteString("\n**The last nights**\n\n| night | verdict | runs | operations | broken | unknown | failed |\n|---|---|---|---|---|---|---|\n")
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
