package nightly

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// The files of a nightly run.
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
	// CrossCheck counts the keys that Porcupine checked too.
	CrossCheck checkers.CrossCheck `json:"porcupine,omitzero"`
	// Doubts are why the night may have missed something, as sentences.
	Doubts []string `json:"doubts"`
	// Skipped lists what was left out without affecting the verdict, and why.
	Skipped []string `json:"skipped,omitempty"`
	// Resolved lists the known failures that this nightly run has shown to be fixed.
	Resolved []string `json:"resolved,omitempty"`
	// Retired lists the known failures that it closed for another reason, such as a renamed setting, as sentences.
	Retired []string `json:"retired,omitempty"`
	// Closed has the names of the failures in Resolved and Retired.
	Closed []string `json:"closed,omitempty"`
	// NotReproduced lists the known failures that neither recurred nor were shown to be fixed.
	NotReproduced []string `json:"not_reproduced,omitempty"`
	// Ledger decides the verdict, and the other fields describe it. Summaries of earlier releases have none.
	Ledger *ledger.Ledger `json:"ledger,omitempty"`
	// Enough estimates the budget for the runs that lacked time: those that a verdict needs if it is unknown, or else all.
	Enough time.Duration `json:"enough_ns,omitempty"`
	// Commit is the git commit of the tested store, if it is known.
	Commit string `json:"commit,omitempty"`
	// Notes are remarks that do not affect the verdict, as sentences.
	Notes []string      `json:"notes,omitempty"`
	Assay results.Build `json:"assay"`
	Path  string        `json:"path"`

	dir string // where [Nights] found it
}

// Stage is one kind of work, by cells.
type Stage struct {
	Name  string        `json:"name"`
	Took  time.Duration `json:"took_ns"`
	Cells []*Cell       `json:"cells"`
	// Undecided has the reasons for all undecided runs.
	Undecided []Undecided `json:"undecided,omitempty"`
	// Passes counts the decided runs in real time that broke no promise, because they are not saved.
	Passes []Passes `json:"passes,omitempty"`
}

// Undecided counts the runs of a cell that were undecided for one cause.
type Undecided struct {
	Cell string `json:"cell"`
	// Cause is the claim that was unknown, or the class of reason for which the runs tested too little.
	Cause string `json:"cause"`
	Runs  int    `json:"runs"`
	// Reason, Command and Path describe the first of the runs. Only a real-time run has a Path.
	Reason  string `json:"reason"`
	Command string `json:"command,omitempty"`
	Path    string `json:"path,omitempty"`
}

// refersTo reports whether a run directory is the example of a failure or of undecided runs.
func (s *Summary) refersTo(path string) bool {
	hasRun := func(f Failure) bool { return f.Path == path || (f.Original != nil && f.Original.Path == path) }
	return slices.ContainsFunc(s.Failures, hasRun) ||
		slices.ContainsFunc(s.Stages, func(st *Stage) bool {
			return slices.ContainsFunc(st.Undecided, func(u Undecided) bool { return u.Path == path })
		})
}

// stage returns a stage by name, and adds it if it is new.
func (s *Summary) stage(name string) *Stage {
	return *xslices.FindOrAppend(&s.Stages, &Stage{Name: name}, func(st *Stage) bool { return st.Name == name })
}

// runs returns the number of runs in a stage.
func (s *Summary) runs(stage string) int {
	for _, st := range s.Stages {
		if st.Name == stage {
			return xslices.Sum(st.Cells, func(c *Cell) int { return c.Runs })
		}
	}
	return 0
}

// total adds all cells up.
func (s *Summary) total() (t Cell) {
	for _, st := range s.Stages {
		for _, c := range st.Cells {
			t.merge(c)
		}
	}
	return t
}

// ExitStatus is as for all commands that judge; see package results.
func (s *Summary) ExitStatus() int {
	if s.Ledger != nil {
		return s.unaccepted().Status()
	}
	statuses := []int{tally.Held}
	for _, st := range s.Stages {
		statuses = append(statuses, xslices.Map(st.Cells, (*Cell).status)...)
	}
	if len(s.Doubts) > 0 || s.total().Promises == 0 {
		statuses = append(statuses, tally.Unknown)
	}
	return tally.Worst(statuses...)
}

// Word is the verdict of the night.
func (s *Summary) Word() string { return tally.Word(s.ExitStatus()) }

// write saves the summary in every format that it can, and returns the first error.
func (s *Summary) write(dir string, nights []*Summary) error {
	return cmp.Or(
		results.WriteJSON(filepath.Join(dir, summaryFile), s),
		results.WriteFile(filepath.Join(dir, markdownFile), func(w io.Writer) error { return s.Markdown(w, nights) }),
		results.WriteFile(filepath.Join(dir, pageFile), func(w io.Writer) error { return s.HTML(w, nights) }),
		results.WriteFile(filepath.Join(dir, junitFile), s.JUnit))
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
		if s, err := Load(filepath.Join(dir, e.Name())); err == nil { // other directories are skipped
			s.dir = filepath.Join(dir, e.Name())
			nights = append(nights, s)
		}
	}
	slices.SortStableFunc(nights, func(a, b *Summary) int { return a.Started.Compare(b.Started) })
	return nights, nil
}

// trend is how many nightly runs the summary shows.
const trend = 14

// Counts says in a sentence or two what was done, and what came of it.
func (s *Summary) Counts() string {
	t := s.total()
	return fmt.Sprintf("%s with %s in %s of %s; %s of promised claims: %s broken, %s unknown. %s failed, %s undecided.",
		textfmt.Plural(t.Runs, "run"),
		textfmt.Plural(t.Ops, "operation"), textfmt.Span(s.Took.Round(time.Second)), textfmt.Span(s.Budget),
		textfmt.Plural(t.Promises, "check"), textfmt.Count(t.Broken), textfmt.Count(t.Unknown),
		textfmt.Plural(t.Failed, "run"), textfmt.Count(t.Undecided)) +
		s.crossChecked() + s.Thoroughness.sentence()
}

// crossChecked returns a sentence with a leading space, or "" if Porcupine checked nothing.
func (s *Summary) crossChecked() string {
	if s.CrossCheck.Keys == 0 {
		return ""
	}
	return " " + s.CrossCheck.String() + "."
}
