package serve

import (
	"cmp"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/domain/quorum"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/serve/internal/triage"
)

// mostListed limits the runs that are listed. Filters find the others.
const mostListed = 500

// index is what the page of the folder shows.
type index struct {
	Style                template.CSS
	Query                query
	Filters, MoreFilters []filter
	MoreChosen           bool // one of the folded filters is in use

	Sections     [triage.Expected]section // by status
	Expected     []*card
	ExpectedRuns int // of those cards, including runs that were not saved
	Undecided    []undecided
	Lists        []reportList

	Columns       []column
	Rows          []indexRow
	All, Matching int    // runs
	ShowsExpected bool   // expected breaks are listed, and their section is open
	Hidden        int    // matching runs that have only expected breaks
	ShowHidden    string // the address that lists them
}

// section is the failures of one status.
type section struct {
	Name, Title, Class string
	Cards              []*card
}

// undecided counts runs or reports that have neither held nor shown a failure.
type undecided struct{ Link, Text string }

type reportList struct {
	ID, Title, noun string
	Reports         []report
}

// column is a heading that sorts the runs.
type column struct {
	Label, Link string
	Order       string // "ascending" or "descending" if they are sorted by it
	Wide        bool   // left out on narrow screens
}

type indexRow struct {
	Link, Name, Started, World, Setting, Workload, Nemesis, Seed string
	Verdict                                                      string
	Claims                                                       []string
	Expected                                                     bool
}

// pill is the presentation of a verdict.
type pill struct{ Verdict, Class, Mark string }

func pillOf(verdict string) pill {
	switch verdict {
	case "held":
		return pill{verdict, "held", "✓"}
	case "broken":
		return pill{verdict, "broken", "✗"}
	case running:
		return pill{verdict, "soft", "…"}
	case expected:
		return pill{verdict, "soft", "✗"}
	case "failed", damaged:
		return pill{verdict, "broken", "!"}
	}
	return pill{verdict, "unknown", "?"}
}

func minute(t time.Time) string { return t.UTC().Format("2006-01-02 15:04") }

// columns are what is known of a run, in the order of the table.
var columns = []struct {
	label string
	wide  bool
	of    func(*found) string
}{
	{"run", false, func(f *found) string { return f.Path }},
	{"verdict", false, verdictOf},
	{"broken claims", false, (*found).claims},
	{"setting", true, func(f *found) string { return f.Test.Setting }},
	{"workload", true, func(f *found) string { return f.Test.Workload }},
	{"faults", true, faultsOf},
	{"seed", true, func(f *found) string { return fmt.Sprintf("%020d", f.Test.Seed) }},
	{"world", true, func(f *found) string { return f.Test.World }},
	{"started", true, func(f *found) string { return f.Test.Started.UTC().Format(time.RFC3339Nano) }},
}

// sorted sorts runs by a column's label, descending if it starts with "-", and returns the headings. The default is
// newest first.
func sorted(runs []*found, q query) []column {
	by, down := strings.CutPrefix(q.Get("sort"), "-")
	var heads []column
	for _, c := range columns {
		head := column{Label: c.label, Wide: c.wide}
		next := c.label
		if c.label == by {
			head.Order = "ascending"
			if down {
				head.Order = "descending"
			} else {
				next = "-" + c.label
			}
			slices.SortStableFunc(runs, func(a, b *found) int {
				if down {
					a, b = b, a
				}
				return cmp.Compare(c.of(a), c.of(b))
			})
		}
		head.Link = q.with("sort", next) + "#runs"
		heads = append(heads, head)
	}
	return heads
}

const notChecked = "not checked"

func verdictOf(f *found) string { return cmp.Or(f.Verdict, notChecked) }
func faultsOf(f *found) string  { return cmp.Or(f.Test.Plan.Nemesis, "none") }

// runLink is the address of a run's page. The folder may be a run directory itself.
func runLink(rel string) string {
	if rel == "." {
		return "/run/"
	}
	return "/run/" + escape(rel) + "/"
}

func newIndex(c contents, q query) *index {
	m := &index{Style: template.CSS(plot.Style), Query: q}
	m.addFilters(c)
	m.addFailures(c.Failures)

	// Somebody who is learning what a store does not promise has made nothing but expected breaks.
	unexpected := slices.ContainsFunc(m.Sections[:], func(s section) bool { return len(s.Cards) > 0 })
	m.ShowsExpected = q.showsExpected() || !unexpected
	m.addRuns(c.Runs)
	m.addReports(reportList{"nights", "Nightly runs", "nightly run", c.Nights})
	m.addReports(reportList{"hunts", "Hunts", "hunt", c.Hunts})
	m.addReports(reportList{"matrices", "Matrices", "matrix report", c.Matrices})
	return m
}

func (m *index) addFilters(c contents) {
	runs := slices.Clone(c.Runs)
	for _, f := range c.Failures { // Not every failure has a run directory.
		for _, o := range f.Occurrences {
			runs = append(runs, asRuns(o)...)
		}
	}
	m.MoreFilters = m.Query.filters(facets[mainFacets:], runs)
	for _, r := range slices.Concat(c.Nights, c.Hunts, c.Matrices) {
		runs = append(runs, r.scopes...)
	}
	m.Filters = m.Query.filters(facets[:mainFacets], runs)
	m.MoreChosen = m.Query.Get("text") != "" || m.Query.showsExpected() ||
		slices.ContainsFunc(m.MoreFilters, func(f filter) bool { return f.Chosen != "" })
}

func (m *index) addFailures(all []*triage.Failure) {
	m.Sections = [...]section{
		triage.New:      {Name: "new", Title: "New failures", Class: "broken"},
		triage.Known:    {Name: "known", Title: "Known failures", Class: "broken"},
		triage.Accepted: {Name: "accepted", Title: "Accepted failures", Class: "unknown"},
		triage.Fixed:    {Name: "fixed", Title: "Fixed failures", Class: "held"},
	}
	for _, f := range all {
		switch c := newCard(f, m.Query); {
		case c == nil:
		case f.Status == triage.Expected:
			m.Expected = append(m.Expected, c)
			m.ExpectedRuns += c.runs
		default:
			m.Sections[f.Status].Cards = append(m.Sections[f.Status].Cards, c)
		}
	}
}

func (m *index) addRuns(all []*found) {
	var shown []*found
	q, verdicts := m.Query, map[string]int{}
	for _, r := range all {
		matches := q.matches(r)
		if matches || r.Verdict == damaged { // No filter can rule out a run that cannot be read.
			verdicts[verdictOf(r)]++
		}
		if matches && r.onlyExpected && !m.ShowsExpected {
			m.Hidden++
		} else if matches {
			shown = append(shown, r)
		}
	}
	for _, verdict := range []string{"unknown", results.Interrupted, notChecked} {
		m.addUndecided(verdicts[verdict], "run", verdict, q.with("verdict", verdict)+"#runs")
	}
	m.addUndecided(verdicts[damaged], "run", damaged, "/?verdict=damaged#runs")
	m.All, m.Matching, m.ShowHidden = len(all), len(shown), q.with("expected", "show")
	m.Columns = sorted(shown, q)
	for _, r := range shown[:min(len(shown), mostListed)] {
		m.Rows = append(m.Rows, indexRow{
			Link: runLink(r.Path), Name: r.Path, Started: minute(r.When),
			World: r.Test.World, Setting: r.label(), Workload: r.Test.Workload,
			Nemesis: strings.ReplaceAll(faultsOf(r), ",", ", "), Seed: fmt.Sprint(r.Test.Seed),
			Verdict: verdictOf(r), Claims: r.Broken, Expected: r.onlyExpected,
		})
	}
}

func (m *index) addReports(list reportList) {
	list.Reports = slices.DeleteFunc(list.Reports, func(r report) bool { return !m.Query.covers(&r) })
	if len(list.Reports) == 0 {
		return
	}
	m.Lists = append(m.Lists, list)
	verdicts := map[string]int{}
	for _, r := range list.Reports {
		verdicts[r.Verdict]++
	}
	for _, verdict := range []string{"unknown", results.Interrupted, aborted, running, damaged} {
		m.addUndecided(verdicts[verdict], list.noun, verdict, "#"+list.ID)
	}
}

func (m *index) addUndecided(count int, noun, verdict, link string) {
	if count > 0 {
		m.Undecided = append(m.Undecided, undecided{link, textfmt.Plural(count, noun) + " " + verdict})
	}
}

// word matches up to the next place at which a name or a list may be broken.
var word = regexp.MustCompile(`[^/+ ]+[/+]?`)

// unbroken writes a name or a list in HTML, such that a line ends after a folder or between
// two faults, and not at a hyphen.
func unbroken(text string) template.HTML {
	return template.HTML(word.ReplaceAllString(template.HTMLEscapeString(text), `<span class="t">$0</span><wbr>`))
}

// label returns the run's setting with its N, R and W.
func (f *found) label() string {
	return f.quorums().Label(label.Setting(f.Test.Subject, f.Test.Setting))
}

func (f *found) quorums() quorum.Sizes { return quorum.Sizes{N: f.Test.N, R: f.Test.R, W: f.Test.W} }
