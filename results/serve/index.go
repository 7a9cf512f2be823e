package serve

import (
	"cmp"
	"fmt"
	"html/template"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/domain/quorum"
)

// mostListed limits the runs that are listed. Filters find the others.
const mostListed = 500

// index is what the page of the folder shows.
type index struct {
	Style    template.CSS
	Filters  []filter
	Columns  []column
	Sort     string
	Text     string
	Rows     []indexRow
	All      int // runs in the folder
	Matching int
	Matrices []indexLink
	Nights   []indexLink
}

// filter is a choice among the values that occur.
type filter struct {
	Name, Label string
	Values      []string
	Chosen      string
}

// column is a heading that sorts the runs.
type column struct {
	Label, Link string
	Order       string // "ascending" or "descending" if they are sorted by it
	Wide        bool   // left out on narrow screens
}

type indexRow struct {
	Link, Name, Started, World, Setting, Workload, Nemesis, Seed string
	Verdict, Class, Mark                                         string
	Claims                                                       []string
}

type indexLink struct{ Link, Name, When string }

// columns are what is known of a run, in the order of the table. Those with a name can be
// filtered by.
var columns = []struct {
	label, filter string
	wide          bool
	of            func(*found) string
}{
	{"run", "", false, func(f *found) string { return f.Path }},
	{"verdict", "verdict", false, verdictOf},
	{"broken claims", "", false, (*found).claims},
	{"setting", "setting", true, func(f *found) string { return f.Test.Setting }},
	{"workload", "workload", true, func(f *found) string { return f.Test.Workload }},
	{"faults", "nemesis", true, faultsOf},
	{"seed", "", true, func(f *found) string { return fmt.Sprintf("%020d", f.Test.Seed) }},
	{"world", "world", true, func(f *found) string { return f.Test.World }},
	{"started", "", true, func(f *found) string { return f.Test.Started.UTC().Format(time.RFC3339Nano) }},
}

// sorted sorts runs by a column's label, descending if it starts with "-", and returns the headings. The default is
// newest first.
func sorted(runs []found, q url.Values) []column {
	by, down := strings.CutPrefix(q.Get("sort"), "-")
	var heads []column
	for _, c := range columns {
		head := column{Label: c.label, Wide: c.wide}
		next := maps.Clone(q)
		next.Set("sort", c.label)
		if c.label == by {
			head.Order = "ascending"
			if down {
				head.Order = "descending"
			} else {
				next.Set("sort", "-"+c.label)
			}
			slices.SortStableFunc(runs, func(a, b found) int {
				if down {
					a, b = b, a
				}
				return cmp.Compare(c.of(&a), c.of(&b))
			})
		}
		head.Link = "/?" + next.Encode()
		heads = append(heads, head)
	}
	return heads
}

func verdictOf(f *found) string { return cmp.Or(f.Verdict, "not checked") }
func faultsOf(f *found) string  { return cmp.Or(f.Test.Plan.Nemesis, "none") }

// runLink is the address of a run's page. The folder may be a run directory itself.
func runLink(rel string) string {
	if rel == "." {
		return "/run/"
	}
	return "/run/" + escape(rel) + "/"
}

func newIndex(c contents, q url.Values) *index {
	m := &index{Style: template.CSS(plot.Style), All: len(c.Runs), Text: q.Get("text"), Sort: q.Get("sort")}
	shown := slices.Clone(c.Runs)
	for _, x := range columns {
		if x.filter == "" {
			continue
		}
		f := filter{Name: x.filter, Label: x.label, Chosen: q.Get(x.filter)}
		for i := range c.Runs {
			if v := x.of(&c.Runs[i]); v != "" && !slices.Contains(f.Values, v) {
				f.Values = append(f.Values, v)
			}
		}
		slices.Sort(f.Values)
		m.Filters = append(m.Filters, f)
		if f.Chosen != "" {
			shown = slices.DeleteFunc(shown, func(r found) bool { return x.of(&r) != f.Chosen })
		}
	}
	if words := strings.ToLower(m.Text); words != "" {
		shown = slices.DeleteFunc(shown, func(r found) bool {
			return !strings.Contains(strings.ToLower(strings.Join([]string{r.Path, r.Test.Name, r.Test.System,
				r.claims(), fmt.Sprint(r.Test.Seed)}, " ")), words)
		})
	}
	m.Columns = sorted(shown, q)
	m.Matching = len(shown)
	for _, r := range shown[:min(len(shown), mostListed)] {
		row := indexRow{
			Link: runLink(r.Path), Name: r.Path, Started: r.Test.Started.UTC().Format("2006-01-02 15:04"),
			World: r.Test.World, Setting: r.label(), Workload: r.Test.Workload,
			Nemesis: strings.ReplaceAll(faultsOf(&r), ",", ", "), Seed: fmt.Sprint(r.Test.Seed),
			Verdict: verdictOf(&r), Class: "unknown", Mark: "?", Claims: r.Broken,
		}
		switch r.Verdict {
		case "held":
			row.Class, row.Mark = "held", "✓"
		case "broken":
			row.Class, row.Mark = "broken", "✗"
		case "failed", "damaged":
			row.Class, row.Mark = "broken", "!"
		}
		m.Rows = append(m.Rows, row)
	}
	for _, x := range []struct {
		from []found
		to   *[]indexLink
	}{{c.Matrices, &m.Matrices}, {c.Nights, &m.Nights}} {
		for _, f := range x.from {
			*x.to = append(*x.to, indexLink{"/file/" + escape(f.Path), f.Path, f.When.UTC().Format("2006-01-02 15:04")})
		}
	}
	return m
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
	return quorum.Sizes{N: f.Test.N, R: f.Test.R, W: f.Test.W}.Label(f.Test.Setting)
}
