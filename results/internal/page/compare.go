package page

import (
	_ "embed" // the page
	"encoding/json"
	"fmt"
	"html/template"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/plot"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/results/internal/pictures"
	"github.com/assay-chaos/assay/results/internal/story"
	"github.com/assay-chaos/assay/results/rundir"
)

// Comparison compares two runs or two nightly runs.
type Comparison struct {
	Title string
	Names [2]string
	Links [2]string // to their pages, "" for none
	Parts []ComparisonPart

	runs []*rundir.Run // to be drawn above each other; none for nights
}

// ComparisonPart is a table of it.
type ComparisonPart struct {
	Heading string
	Columns []string // the first names the row
	Rows    []ComparisonRow
}

// ComparisonRow is one row; Changed says that the two differ where it matters.
type ComparisonRow struct {
	Cells   []string
	Changed bool
}

// CompareRuns puts two runs side by side: what differs in the test, the answers,
// and availability and latency by phase. It refuses runs that were not judged.
func CompareRuns(a, b *rundir.Run) (*Comparison, error) {
	for _, r := range []*rundir.Run{a, b} {
		if r.Verdicts == nil {
			return nil, fmt.Errorf("%s was not checked, so there is nothing to compare", r.Path)
		}
	}
	c := &Comparison{Title: "Two runs", Names: [2]string{a.Path, b.Path}, runs: []*rundir.Run{a, b}}
	c.Parts = append(c.Parts, compareTests(a, b), compareClaims(a, b), comparePhases(a, b))
	return c, nil
}

// compareTests lists what differs in what was run.
func compareTests(a, b *rundir.Run) ComparisonPart {
	p := ComparisonPart{Heading: "Differences in configuration", Columns: []string{"what", "first", "second"}}
	var names []string
	of := func(r *rundir.Run) map[string]string {
		m := map[string]string{}
		for _, f := range append(testFacts(r), fact{"assay", r.Test.Assay.String()}) {
			m[f.Name] = f.Value
			names = xslices.AppendNew(names, f.Name)
		}
		return m
	}
	first, second := of(a), of(b)
	for _, name := range names {
		if name == "started" || name == "history hash" || name == "test" || first[name] == second[name] {
			continue
		}
		p.Rows = append(p.Rows, ComparisonRow{Cells: []string{name, first[name], second[name]}})
	}
	p.Rows = append(p.Rows, compareSchedules(&a.Test, &b.Test)...)
	if len(p.Rows) == 0 {
		p.Rows = []ComparisonRow{{Cells: []string{"nothing", "", ""}}}
	}
	return p
}

// compareSchedules reports different schedules in runs that requested the same faults, as happens after shrinking.
func compareSchedules(a, b *rundir.Test) []ComparisonRow {
	if a.Seed != b.Seed || a.Synced().Plan.Nemesis != b.Synced().Plan.Nemesis {
		return nil // then they differ anyway
	}
	read := func(t *rundir.Test) (episodes []any) {
		_ = json.Unmarshal(t.Schedule, &episodes) // what is damaged has no episode
		return episodes
	}
	x, y := read(a), read(b)
	if reflect.DeepEqual(x, y) {
		return nil
	}
	second := textfmt.Plural(len(y), "fault")
	if len(x) == len(y) {
		second += ", different ones"
	}
	return []ComparisonRow{{Cells: []string{"schedule", textfmt.Plural(len(x), "fault"), second}}}
}

// compareClaims lists the verdicts.
func compareClaims(a, b *rundir.Run) ComparisonPart {
	p := ComparisonPart{Heading: "Claims", Columns: []string{"claim", "first", "second", "violations: first", "second"}}
	find := func(r *rundir.Run, c checkers.Claim) *checkers.Result {
		for i := range r.Verdicts.Results {
			if x := &r.Verdicts.Results[i]; x.Claim == c {
				return x
			}
		}
		return nil
	}
	var claims []checkers.Claim
	for _, r := range slices.Concat(a.Verdicts.Results, b.Verdicts.Results) {
		claims = xslices.AppendNew(claims, r.Claim)
	}
	verdict := func(r *checkers.Result) string {
		if r == nil {
			return "not checked"
		}
		return r.Verdict.String()
	}
	rate := func(r *checkers.Result) string {
		if r == nil || r.Checked == 0 {
			return "—"
		}
		return fmt.Sprintf("%s of %s", textfmt.Count(r.Violations), textfmt.Count(r.Checked))
	}
	if a.Verdicts.Error != "" || b.Verdicts.Error != "" {
		ended := func(r *rundir.Run) string {
			if r.Verdicts.Error != "" {
				return "failed"
			}
			return "ended"
		}
		p.Rows = append(p.Rows, ComparisonRow{Cells: []string{"(the run itself)", ended(a), ended(b), "—", "—"},
			Changed: ended(a) != ended(b)})
	}
	for _, claim := range claims {
		x, y := find(a, claim), find(b, claim)
		p.Rows = append(p.Rows, ComparisonRow{
			Cells:   []string{string(claim), verdict(x), verdict(y), rate(x), rate(y)},
			Changed: verdict(x) != verdict(y),
		})
	}
	return p
}

// comparePhases lists availability and latency by phase, with the ratio of the
// second to the first.
func comparePhases(a, b *rundir.Run) ComparisonPart {
	p := ComparisonPart{Heading: "Availability and latency", Columns: []string{"phase", "figure", "first", "second", "second / first"}}
	for _, x := range a.Verdicts.Phases {
		if x.Group != "all" {
			continue
		}
		for _, y := range b.Verdicts.Phases {
			if y.Group != "all" || y.Phase != x.Phase {
				continue
			}
			n, m := x.OK+x.Fail+x.Info, y.OK+y.Fail+y.Info
			if n == 0 || m == 0 {
				continue
			}
			p.Rows = append(p.Rows,
				ComparisonRow{Cells: []string{x.Phase, "operations", textfmt.Count(n), textfmt.Count(m), ratioText(float64(m), float64(n))}},
				compareAvailability(x.OK, n, y.OK, m),
			)
			for _, q := range []struct {
				name string
				x, y time.Duration
			}{{"p50", x.P50, y.P50}, {"p99", x.P99, y.P99}, {"max", x.Max, y.Max}} {
				cells := []string{"", q.name, textfmt.Span(q.x), textfmt.Span(q.y), ratioText(float64(q.y), float64(q.x))}
				p.Rows = append(p.Rows, ComparisonRow{Cells: cells})
			}
		}
	}
	return p
}

// availabilityGap is how far apart the confidence intervals of two runs must be for a mark. The
// intervals alone are too narrow, because one fault fails many operations together.
const availabilityGap = 0.15

// compareAvailability compares x successful operations of n with y of m.
func compareAvailability(x, n, y, m int) ComparisonRow {
	xLow, xHigh := checkers.Wilson(x, n)
	yLow, yHigh := checkers.Wilson(y, m)
	ratio := ratioText(float64(y)/float64(m), float64(x)/float64(n))
	return ComparisonRow{
		Cells:   []string{"", "ok", textfmt.Share(x, n), textfmt.Share(y, m), ratio},
		Changed: max(xLow-yHigh, yLow-xHigh) >= availabilityGap,
	}
}

func ratioText(a, b float64) string {
	if b == 0 {
		return "—"
	}
	return fmt.Sprintf("%.2f", a/b)
}

// Text writes the comparison in lines of so many characters. Rows that matter have a mark.
func (c *Comparison) Text(w io.Writer, width int) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n  first:  %s\n  second: %s\n", c.Title, textfmt.Printable(c.Names[0]), textfmt.Printable(c.Names[1]))
	for _, p := range c.Parts {
		fmt.Fprintf(&b, "\n%s\n", p.Heading)
		rows := [][]string{slices.Clone(p.Columns)}
		for _, r := range p.Rows {
			rows = append(rows, xslices.Map(r.Cells, textfmt.Printable))
		}
		for i, row := range rows {
			mark := "  "
			if i > 0 && p.Rows[i-1].Changed {
				mark = "≠ "
			}
			row[0] = mark + row[0]
		}
		b.WriteString(textfmt.Columns(width, rows))
	}
	_, err := io.WriteString(w, b.String())
	return err
}

var (
	//go:embed assets/compare.html
	compareSource string
	// It has the pictures of the run's page.
	compareTemplate = sync.OnceValue(func() *template.Template {
		return template.Must(parsePage().New("compare.html").Parse(compareSource))
	})
)

// comparedSide is the first or the second in the page.
type comparedSide struct {
	Which, Name, Link string
	Run               *pageModel // with its verdict and its overview; nil: a night
}

// HTML draws the comparison as one file that needs no other file and no network.
func (c *Comparison) HTML(w io.Writer) error {
	m := struct {
		*Comparison
		Style        template.CSS
		Sides        []comparedSide
		Above, Below []ComparisonPart // the pictures
	}{Comparison: c, Style: template.CSS(plot.Style)}
	above := min(2, len(c.Parts))
	m.Above, m.Below = c.Parts[:above], c.Parts[above:]
	drawn := drawAlike(c.runs)
	for i, which := range []string{"first", "second"} {
		side := comparedSide{Which: which, Name: c.Names[i], Link: c.Links[i]}
		if drawn != nil {
			side.Run = drawn[i]
		}
		m.Sides = append(m.Sides, side)
	}
	if err := compareTemplate().Execute(w, m); err != nil {
		return fmt.Errorf("results: drawing the comparison: %w", err)
	}
	return nil
}

// drawAlike draws the overviews of runs to the same scales.
func drawAlike(runs []*rundir.Run) (all []*pageModel) {
	lines := make([]pictures.Timeline, len(runs))
	var alike []*pictures.Timeline
	for i, r := range runs {
		if r.History != nil {
			lines[i] = pictures.TimelineOf(r.History)
			alike = append(alike, &lines[i])
		}
	}
	pictures.SameScales(alike...)
	for i, r := range runs {
		m := &pageModel{Title: story.Title(&r.Test), VerdictWord: story.VerdictText(r)}
		m.setVerdict(r)
		if r.History != nil {
			m.Overview = pictures.DrawOverview(r, &lines[i], marksOf(r, &lines[i]))
		}
		all = append(all, m)
	}
	return all
}

// marksOf is where the violations of a run lie.
func marksOf(run *rundir.Run, t *pictures.Timeline) (marks []pictures.Marked) {
	for _, r := range story.BrokenResults(run) {
		if told := story.Tell(run, r, mostSteps, mostFaults); len(told.Steps) > 0 && len(marks) < mostViolations {
			marks = append(marks, pictures.DrawExcerpt(run, &told, t.TypicalLatency()).Marked(string(r.Claim)))
		}
	}
	return marks
}
