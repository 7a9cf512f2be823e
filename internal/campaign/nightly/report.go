package nightly

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
)

// A section is a list of findings. The terminal, the Markdown summary and the page show the same sections.
type section struct {
	look
	Title string
	Items []item
	// Minor means that the terminal shortens the section, and prints it last.
	Minor bool
}

// An item is one finding. Only its Text is always set.
type item struct {
	Where, Text, Facts string
	Command, Path      string
}

// Headline says in one sentence why the nightly run has its verdict.
func (s *Summary) Headline() string {
	var fresh, known int
	for _, f := range s.distinct() {
		if f.Since == "" {
			fresh++
		} else {
			known++
		}
	}
	t := s.total()
	if t.Runs+fresh+known == 0 {
		return "nothing ran, so no promise was tested."
	}
	text := "no promise was broken"
	switch {
	case known > 0:
		text = fmt.Sprintf("%s and %s known", textfmt.Plural(fresh, "new failure"), textfmt.Count(known))
	case fresh > 0:
		text = textfmt.Plural(fresh, "new failure")
	case s.ExitStatus() != tally.Held:
		text = "testing was incomplete; no promise was broken"
	}
	return fmt.Sprintf("%s in %s with %s (%s).", text, textfmt.Plural(t.Runs, "run"),
		textfmt.Plural(t.Ops, "operation"), textfmt.Span(s.Took.Round(time.Second)))
}

// sections returns the findings, the most urgent first.
func (s *Summary) sections() []section {
	var fresh, known []item
	for _, f := range s.distinct() {
		if f.Since == "" {
			fresh = append(fresh, f.item())
		} else {
			known = append(known, f.item())
		}
	}
	plain := look{Mark: "-"}
	return slices.DeleteFunc([]section{
		{looks["broken"], "New failures", fresh, false},
		{looks["broken"], "Known failures", known, false},
		{looks["unknown"], "Unknown", append(sentences(s.Doubts), s.undecidedItems(false)...), false},
		{plain, "Skipped, and not covered by the verdict", sentences(s.Skipped), false},
		{looks["unknown"], "Not reproduced, and still known", sentences(s.NotReproduced), true},
		{looks["held"], "No longer failing", sentences(s.Resolved), true},
		{plain, "Undecided runs that do not affect the verdict", s.undecidedItems(true), true},
		{plain, "Notes", sentences(s.Notes), true},
	}, func(x section) bool { return len(x.Items) == 0 })
}

// evidence returns the ledger, which is empty for a summary of an earlier release.
func (s *Summary) evidence() *ledger.Ledger { return cmp.Or(s.Ledger, new(ledger.Ledger)) }

func sentences(texts []string) (items []item) {
	for _, text := range texts {
		items = append(items, item{Text: text})
	}
	return items
}

// where labels the saved run, which may have fewer nodes and faults than its cell.
func (f *Failure) where() string {
	if f.Test.Setting == "" {
		return f.Cell
	}
	return scopeOf(f.Test.Plan).label() + " (" + f.Test.World + ")"
}

func (f *Failure) item() item {
	facts := []string{"Seen in " + textfmt.Plural(f.Runs, "run")}
	if len(f.Settings) > 1 {
		facts[0] += " of " + textfmt.List(f.Settings)
	}
	if f.Since != "" {
		facts = append(facts, "first found on "+f.Since)
	}
	if len(f.Claims) > 1 {
		facts = append(facts, "also broke "+checkers.ListClaims(f.Claims[1:]))
	}
	if f.ShrunkTo > 0 {
		facts = append(facts, "shrunk to "+textfmt.Plural(f.ShrunkTo, "operation"))
	}
	return item{f.where(), f.Reason, strings.Join(facts, "; ") + ".", f.Command, f.Path}
}

// undecidedItems returns one item per cause of undecided runs: either of the cells that tolerate
// them, or of the cells that are unknown because of them.
func (s *Summary) undecidedItems(tolerated bool) (items []item) {
	var causes []string
	byCause := map[string][]Undecided{}
	for _, st := range s.Stages {
		for _, c := range st.Cells {
			if tolerated == (c.status() == tally.Unknown) {
				continue
			}
			for _, u := range st.undecidedOf(c) {
				if byCause[u.Cause] == nil {
					causes = append(causes, u.Cause)
				}
				u.Cell += " (" + st.Name + ")"
				byCause[u.Cause] = append(byCause[u.Cause], u)
			}
		}
	}
	for _, cause := range causes {
		all, runs := byCause[cause], 0
		for _, u := range all {
			runs += u.Runs
		}
		facts := textfmt.Plural(runs, "run")
		if len(all) > 1 {
			facts += " in " + textfmt.Plural(len(all), "cell")
		}
		items = append(items, item{all[0].Cell, all[0].Reason, facts + ".", all[0].Command, all[0].Path})
	}
	return items
}

// A term is an entry of the legend.
type term struct {
	look
	Name, Meaning string
}

var legend = []term{
	{looks["held"], "held", "no promise was broken"},
	{looks["broken"], "broken", "a run broke a promise"},
	{looks["unknown"], "unknown", "required work was not done, or more than 1 in 4 runs of a cell were undecided"},
	{looks["failed"], "failed", "a run could not be carried out"},
	{Name: "undecided", Meaning: "the run tested too little, or a check could not decide"},
	{Name: "cell", Meaning: "one setting under one mix of faults"},
	{Name: "check", Meaning: "one promise in one run"},
	{Name: "3/2/2", Meaning: "N/R/W, the replicas of a key and the read and write quorums"},
}

// about says what the stage runs.
func (st *Stage) about() string {
	switch {
	case st.Name == knownStage:
		return "earlier failures"
	case st.Name == huntStage:
		return "guided search under random faults"
	case st.Name == matrixStage:
		return "the claims matrix"
	case len(st.Cells) == 1:
		return st.Cells[0].scope().cluster()
	}
	settings := map[string]bool{}
	for _, c := range st.Cells {
		settings[c.scope().Setting] = true
	}
	return "new seeds for " + textfmt.Plural(len(settings), "setting")
}

// word returns the verdict of the stage.
func (st *Stage) word() string { return (&Summary{Stages: []*Stage{st}}).Word() }

func (st *Stage) total() Cell { return (&Summary{Stages: []*Stage{st}}).total() }
