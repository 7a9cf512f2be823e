package nightly

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

// Text writes the findings and the stages for a terminal of a width. It follows the [Summary.Headline].
func (s *Summary) Text(w io.Writer, width int) error {
	r := report.Report{Body: s.details(false, report.Section{})}
	_, err := io.WriteString(w, r.Text(width))
	return err
}

// Markdown writes the whole report; nights are the earlier nightly runs.
func (s *Summary) Markdown(w io.Writer, nights []*Summary) error {
	r := s.opening(nights)
	r.Body = s.details(false, report.Titled(trendTitle, s.trendTable(nights)))
	_, err := io.WriteString(w, r.Markdown())
	return err
}

// A findingGroup is the findings of one kind.
type findingGroup struct {
	title   string
	verdict report.Verdict
	items   []report.Item
}

const (
	trendTitle    = "Recent nightly runs"
	unknownTitle  = "Unknown"
	acceptedTitle = "Accepted failures"
)

// findings returns what the first screen shows, the most urgent first.
func (s *Summary) findings() []findingGroup {
	fresh, known, accepted := s.failuresByState()
	return []findingGroup{
		{"New failures", "broken", fresh},
		{"Known failures", "broken", known},
		{"Runs before shrinking, which may show other bugs", "broken", s.originalItems()},
		{unknownTitle, "unknown", append(report.Items(s.Doubts...), s.undecidedItems(false)...)},
		{acceptedTitle, "", accepted},
		{"Not tested, because accepted failures hide any other bug here", "unknown", report.Items(s.masked()...)},
		{"No longer failing", "held", report.Items(s.Resolved...)},
		{"Retired", "", report.Items(s.Retired...)},
		{"Not reproduced, and still known", "unknown", report.Items(s.NotReproduced...)},
		{"Notes", "", report.Items(s.Notes...)},
	}
}

func (s *Summary) failuresByState() (fresh, known, accepted []report.Item) {
	for _, f := range s.distinct() {
		switch {
		case f.Accepted != "":
			accepted = append(accepted, f.item())
		case f.Since != "":
			known = append(known, f.item())
		default:
			fresh = append(fresh, f.item())
		}
	}
	return fresh, known, accepted
}

// details returns the body of the report. Only the page is linked to the saved runs, and lists the settings.
func (s *Summary) details(linked bool, trend report.Section) (blocks []report.Block) {
	section := func(g findingGroup) report.Section {
		for i, it := range g.items {
			if linked && it.Path != "" {
				g.items[i].Link = rundir.PageLink(s.Path, it.Path)
			}
		}
		return report.Titled(g.title, report.List{Verdict: g.verdict, Items: g.items})
	}
	for _, g := range s.findings() {
		blocks = append(blocks, section(g))
	}
	blocks = append(blocks, trend)
	if linked {
		blocks = append(blocks, report.Titled("Settings", s.settingsTable()))
	}
	for _, world := range s.evidence().Worlds() {
		blocks = append(blocks, report.Titled("Evidence "+experiment.Where(world), s.evidence().GridTable(world)))
	}
	work := [][]string{{"work", "runs", "operations", "checks", "broken", "unknown", "failed", "time"}}
	for _, st := range s.Stages {
		t := st.total()
		row := appendFigures([]string{label.WorldTag(st.Name)}, t.Runs, t.Ops, t.Promises, t.Broken, t.Unknown, t.Failed)
		work = append(work, append(row, textfmt.Span(st.Took.Round(time.Second))))
	}
	for _, minor := range []report.Section{
		report.Titled("Skipped, and not covered by the verdict", report.List{Items: report.Items(s.Skipped...)}),
		section(findingGroup{"Undecided runs that do not affect the verdict", "", s.undecidedItems(true)}),
		report.Titled("Where the time went", report.Paragraph{Text: s.Counts()}, report.Table{Rows: work, Names: 1}),
	} {
		minor.Folded = true
		blocks = append(blocks, minor)
	}
	return blocks
}

func (s *Summary) trendTable(nights []*Summary) report.Table {
	if len(nights) == 0 {
		return report.Table{}
	}
	rows := [][]string{{"date", "verdict", "runs", "operations", "broken", "unknown", "failed"}}
	for _, n := range append(recent(nights), s) {
		t := n.total()
		rows = append(rows, appendFigures([]string{n.Date, n.Word()}, t.Runs, t.Ops, t.Broken, t.Unknown, t.Failed))
	}
	return report.Table{Rows: rows, Names: 2}
}

func appendFigures(row []string, numbers ...int) []string {
	return append(row, xslices.Map(numbers, textfmt.Count)...)
}

// evidence returns the ledger, which is empty for a summary of an earlier release.
func (s *Summary) evidence() *ledger.Ledger { return cmp.Or(s.Ledger, new(ledger.Ledger)) }

// where labels the saved run, which may have fewer nodes and faults than its cell.
func (f *Failure) where() string {
	if f.Test.Setting == "" {
		return f.Cell
	}
	return scopeOf(f.Test.Plan).of(f.Test.Subject).cluster() + under + results.FaultSummary(&f.Test) +
		" (" + label.WorldTag(f.Test.World) + ")"
}

func (f *Failure) item() report.Item {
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
	if len(f.Needs) > 0 {
		facts = append(facts, "needs "+textfmt.List(f.Needs))
	}
	if r := f.Test.Recurrence; r != nil && r.Runs > 0 {
		facts = append(facts, fmt.Sprintf("recurs in %d of %s with other seeds", r.Failed, textfmt.Plural(r.Runs, "run")))
	}
	it := report.Item{Title: f.where(), Text: f.Sentence(), Steps: f.Description.Steps, Command: f.Command, Path: f.Path}
	if f.Name != "" {
		it.Title = f.Name + " in " + it.Title
	}
	if f.Accepted != "" {
		it.Text, it.Facts = "Accepted: "+f.Accepted, []string{f.Sentence()}
		it.Steps = nil
	} else if f.Name != "" && len(f.Claims) > 0 {
		it.SnippetUse, it.Snippet = "To accept it for now, add to "+AcceptedFile+":", f.acceptance()
	}
	it.Facts = append(it.Facts, strings.Join(facts, "; ")+".")
	if f.Accepted == "" && f.Test.Local != nil {
		it.Other = report.Command{Label: label.PortableCode, Line: textfmt.Command(f.Test.Local)}
	}
	return it
}

// originalItems returns the runs that were kept beside their shrunk forms.
func (s *Summary) originalItems() (items []report.Item) {
	for _, f := range s.Failures {
		if o := f.Original; o != nil {
			items = append(items, report.Item{
				Title: f.Name + " in " + o.where(), Text: o.Sentence(), Steps: o.Description.Steps,
				Facts: []string{f.Difference}, Command: o.Command, Path: o.Path,
			})
		}
	}
	return items
}

// undecidedItems returns one item per cause of undecided runs: either of the cells that tolerate
// them, or of the cells that are unknown because of them.
func (s *Summary) undecidedItems(tolerated bool) (items []report.Item) {
	var undecided []Undecided
	for _, st := range s.Stages {
		for _, c := range st.Cells {
			if tolerated == (c.status() == tally.Unknown) {
				continue
			}
			for _, u := range st.undecidedOf(c) {
				u.Cell = c.scope().of(s.evidence().Subject).label() + " (" + label.WorldTag(st.Name) + ")"
				undecided = append(undecided, u)
			}
		}
	}

	for _, all := range xslices.GroupBy(undecided, func(u Undecided) string { return u.Cause }) {
		facts := textfmt.Plural(xslices.Sum(all, func(u Undecided) int { return u.Runs }), "run")
		if len(all) > 1 {
			facts += " in " + textfmt.Plural(len(all), "combination") + " of setting and faults"
		}
		items = append(items, report.Item{
			Title: all[0].Cell, Text: all[0].Reason, Facts: []string{facts + "."},
			Command: all[0].Command, Path: all[0].Path,
		})
	}
	return items
}

// undecidedOf returns the causes of a cell's undecided runs. Earlier releases recorded only one.
func (st *Stage) undecidedOf(c *Cell) []Undecided {
	all := xslices.Filter(st.Undecided, func(u Undecided) bool { return u.Cell == c.Name })
	if all == nil && c.undecided() > 0 && c.Broken+c.Failed == 0 {
		why := cmp.Or(c.Why, "no reason was recorded")
		return []Undecided{{Cell: c.Name, Cause: why, Runs: c.undecided(), Reason: why, Command: c.Command}}
	}
	return all
}

func (st *Stage) total() Cell { return (&Summary{Stages: []*Stage{st}}).total() }
