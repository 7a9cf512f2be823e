package table

import (
	_ "embed" // the parts of the page
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/results/rundir"
)

var (
	//go:embed assets/matrix.css
	matrixStyle string
	//go:embed assets/matrix.html
	matrixSource string
	//go:embed assets/matrix.svg
	pictureSource string

	pictureTemplate = template.Must(template.New("matrix.svg").Parse(pictureSource))
	matrixTemplate  = report.Templates(matrixSource)
)

// matrixModel is the data of the embedded blocks.
type matrixModel struct {
	Thoroughness string
	Legend       []legendEntry
	Columns      []string
	Bands        []*heatBand
	Cells        []*matrixCell // all that were tried
	Prices       *matrixPrices
	Lags         *lagPlot
}

type legendEntry struct {
	look
	Count   int
	Meaning string
}

// heatBand is heat maps side by side, one a claim, all with the same rows.
type heatBand struct {
	Cell   int // width, in pixels
	Claims []heatClaim
	Rows   []heatRow
}

type heatClaim struct {
	Name    string
	Meaning string // "" where it is no claim that we know
}

// heatRow is a setting; Claims is parallel to those of the band, and has an entry a column,
// nil where there was no run.
type heatRow struct {
	Name, Numbers string
	Again         bool // the settings begin again, with other numbers
	Claims        [][]*matrixCell
}

// matrixCell is a cell with what the page says of it.
type matrixCell struct {
	Cell
	look
	Where, Short, Rate string
	Reason             string // why it is as it is, next to what was expected
	ID, Link           string
}

// look is the style of a cell.
type look struct{ Class, Mark string }

// The heat maps of a band are as wide as a laptop's window, in pixels.
const (
	bandWidth   = 1184
	bandNames   = 200
	bandGap     = 10 // before each claim
	bandColumns = 42
	widestCell  = 56
)

// HTML draws the matrix as one file that needs no other file and no network, the same from
// every build. The page will lie in the directory dir, from which its links to
// counterexamples lead.
func (m *Matrix) HTML(w io.Writer, dir string) error {
	p := matrixModel{Thoroughness: m.Thoroughness(), Columns: m.Columns}
	p.Bands, p.Cells = m.bands(dir)
	p.Legend = legendOf(p.Cells)
	if m.Prices != nil {
		p.Prices = m.pricePage()
	}
	p.Lags = m.lagPlot()
	part := func(name string) report.Block { return report.Embedded{HTML: matrixTemplate.Lookup(name), Data: &p} }
	title, about := titleParts(m.Title)
	verdict := m.verdict()
	answer := report.List{Class: "said", Items: report.Items(m.answer()...)}
	advice := report.Section{Class: "advice", Blocks: m.advice(textfmt.Printable)}
	notes := report.Section{Class: "notes", Blocks: report.Paragraphs(slices.Concat(m.zones(), m.notes(false))...)}
	_, gaps := m.remarks(true)

	r := report.Report{
		Title: m.headline(), Name: "claims matrix", Style: template.CSS(matrixStyle),
		Verdict: report.Verdict(tally.Word(m.ExitStatus())), Answer: verdict.badge(),
		Lead: slices.Concat(
			[]report.Block{answer, report.Paragraph{Text: verdict.detail}},
			m.urgent(func(path string) string { return rundir.PageLink(dir, path) }),
			[]report.Block{m.lessonList(), m.partitionList(), advice, notes},
		),
		Body: []report.Block{
			report.Titled(title, report.Paragraph{Text: m.aboutRows(), Soft: true}, part("legend"), part("heat"),
				report.Paragraph{Text: about, Soft: true}),
			part("prices"),
			part("lags"),
			report.Section{Title: "How the settings work", Class: "glossary", Blocks: []report.Block{m.glossaryTable()}},
			report.Section{Title: "Evidence for the promises, and its gaps", Folded: true,
				Blocks: []report.Block{m.evidence(), report.List{Items: report.Items(gaps...)}}},
			part("popovers"),
		},
		Footer: []report.Block{report.Command{Label: "Made by", Line: m.Command}},
	}
	return r.HTML(w)
}

// bands lays out all cells, and lists those that were tried.
func (m *Matrix) bands(dir string) (bands []*heatBand, all []*matrixCell) {
	claims, names := m.groups(), m.distinct(func(r Row) string { return r.Name })
	rows := map[[2]string]int{} // by claim and name
	for i, r := range m.Rows {
		rows[[2]string{r.Group, r.Name}] = i
	}
	across := max(1, min(len(claims), bandColumns/max(1, len(m.Columns))))
	width := min(widestCell, (bandWidth-bandNames-bandGap*across)/max(1, across*len(m.Columns))-1)
	for some := range slices.Chunk(claims, across) {
		b := &heatBand{Cell: width}
		for _, claim := range some {
			d, _ := checkers.Define(checkers.Claim(claim))
			b.Claims = append(b.Claims, heatClaim{claim, d.Meaning})
		}
		for _, name := range names {
			out := heatRow{Claims: make([][]*matrixCell, len(some))}
			out.Name, out.Numbers, _ = strings.Cut(m.Label(name), " ")
			out.Again = len(b.Rows) > 0 && out.Name == b.Rows[0].Name && out.Name != b.Rows[len(b.Rows)-1].Name
			for k, claim := range some {
				out.Claims[k] = make([]*matrixCell, len(m.Columns))
				i, ok := rows[[2]string{claim, name}]
				if !ok {
					continue
				}
				row := &m.Rows[i]
				for j := range row.Cells[:min(len(row.Cells), len(m.Columns))] {
					if row.Cells[j].Tried() {
						c := m.pageCell(row, j, m.Columns[j], dir)
						c.ID = fmt.Sprintf("c%d-%d", i, j)
						out.Claims[k][j] = c
						all = append(all, c)
					}
				}
			}
			b.Rows = append(b.Rows, out)
		}
		bands = append(bands, b)
	}
	return bands, all
}

func (m *Matrix) pageCell(row *Row, j int, column, dir string) *matrixCell {
	c := &matrixCell{Cell: row.Cells[j], Where: m.where(row, column)}
	c.look = c.Cell.look()
	switch {
	case c.Aim != "":
		c.Short = fmt.Sprintf("broken by an aimed run with %s, after %s", c.Aim, textfmt.Plural(c.Runs-1, "other run"))
	case c.Broken > 0:
		c.Short, c.Rate = fmt.Sprintf("broken in %d of %s", c.Broken, textfmt.Plural(c.Runs, "run")), c.rate()
	case c.Runs > 0:
		c.Short = fmt.Sprintf("%s in %s", c.Observed(), textfmt.Plural(c.Runs, "run"))
	}
	for _, n := range []struct {
		count int
		word  string
	}{{c.Unknown, "were undecided"}, {c.Failed, "failed"}} {
		if n.count > 0 {
			c.Short = strings.TrimPrefix(fmt.Sprintf("%s, %d %s", c.Short, n.count, n.word), ", ")
		}
	}
	note := c.Note
	if c.Cause != "" && c.Broken == 0 {
		c.Short += ": " + c.Cause
		note = strings.TrimSuffix(note, ". "+c.Cause)
	}
	c.Reason = strings.TrimPrefix(strings.TrimSuffix(expectation[c.Expected]+": "+note, ": "), ": ")
	if c.Path != "" {
		c.Link = rundir.PageLink(dir, c.Path)
	}
	return c
}

// expectation says what theory expects, before its reason.
var expectation = map[Expected]string{Holds: "It is promised", Breaks: "It is not promised"}

// look styles a cell by its observed verdict, even if that was expected. The shade grows with the share of broken
// runs.
func (c Cell) look() look {
	if s := c.State(); s != AsExpected && s != Noted {
		return stateLook(s)
	}
	if c.Broken == 0 {
		return look{"good", heldMark.sign}
	}
	shade := 1
	for share := float64(c.Broken) / float64(c.Runs); share > shades[shade-1]; {
		shade++
	}
	return look{fmt.Sprintf("bad r%d", shade), marks[Surprise].unicode}
}

// stateLook is how cells look that are not as expected: one that should hold and is broken
// has a second sign.
func stateLook(s State) look {
	mark := marks[s].unicode
	if s == Surprise {
		mark += "!"
	}
	return look{strings.ReplaceAll(string(s), " ", "-"), mark}
}

// shades of broken cells, by the share of runs up to which they are used.
var shades = []float64{.1, .4, .8, 1}

// legendOf explains how cells look, and counts them.
func legendOf(cells []*matrixCell) []legendEntry {
	all := []legendEntry{
		{look: look{"good", heldMark.sign}, Meaning: "held"},
		{look: look{"bad r4", marks[Surprise].unicode}, Meaning: "broken, and not promised; the stronger the colour, the more runs"},
	}
	for _, s := range []State{NotSeen, Undecided, Silent, RunFailed, Surprise} {
		all = append(all, legendEntry{look: stateLook(s), Meaning: marks[s].meaning})
	}
	kind := func(l look) string { return strings.Fields(l.Class)[0] }
	for _, c := range cells {
		all[slices.IndexFunc(all, func(e legendEntry) bool { return kind(e.look) == kind(c.look) })].Count++
	}
	return slices.DeleteFunc(all, func(e legendEntry) bool { return e.Count == 0 })
}
