package table

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Grid prints a matrix for a terminal: a line per setting, with its quorums, a column per claim, and
// its cost.
type Grid struct {
	m *Matrix
	w io.Writer
	o TableOptions
}

// defaultWidth is used for output that is not a terminal.
const defaultWidth = 100

// mostRows is the size above which a matrix omits details, unless Verbose.
const mostRows = 16

// Grid returns a printer. It prints nothing before [Grid.End], because the text begins with the answer.
func (m *Matrix) Grid(w io.Writer, o TableOptions) *Grid {
	o.Width = cmp.Or(o.Width, defaultWidth)
	return &Grid{m: m, w: w, o: o}
}

// Show does nothing.
//
// Deprecated: The widths of the columns depend on all settings, so [Grid.End] prints them together.
func (g *Grid) Show(n int) {}

// End prints the answer, the table, the cells that need attention and the verdict. dir is where the matrix was
// saved, or "".
func (g *Grid) End(dir string) error {
	var b strings.Builder
	g.list(&b, g.m.headline()+":", g.m.answer())
	g.list(&b, lessonsHeading+":", g.m.lessons())

	brief := !g.o.Verbose && len(g.m.settings()) > mostRows
	g.table(&b, brief)
	if lines := g.m.partitions(); lines != nil {
		var section strings.Builder
		g.list(&section, partitionsHeading+":", lines)
		b.WriteString("\n" + strings.TrimSuffix(section.String(), "\n"))
	}
	if g.o.Verbose {
		g.m.details(&b, g.o)
	}
	if advice := g.m.advice(g.o.clean); advice != nil {
		b.WriteString("\n" + (&report.Report{Lead: advice}).Text(g.o.Width))
	}
	g.m.notable(&b, g.o)
	g.m.conclude(&b, g.o, dir, brief)

	_, err := io.WriteString(g.w, b.String())
	return err
}

// list prints sentences under a heading, and nothing if there are none.
func (g *Grid) list(b *strings.Builder, heading string, sentences []string) {
	if len(sentences) > 0 {
		list := report.List{Items: report.Items(xslices.Map(sentences, g.o.clean)...)}
		b.WriteString(textfmt.Wrap(g.o.Width, "", "", g.o.clean(heading)))
		b.WriteString((&report.Report{Lead: []report.Block{list}}).Text(g.o.Width) + "\n")
	}
}

// layout is one way to fit the table to the screen.
type layout struct {
	signs  bool // each cell has only one sign, and the faults are listed below the table
	stairs bool // each claim's name has its own line, so that its column can be narrower
	gap    int
}

// layouts are ordered from the most readable to the narrowest.
var layouts = []layout{{false, false, 2}, {false, true, 2}, {true, false, 2}, {true, true, 2}, {true, true, 1}}

// table prints the first layout that fits. If none does, the columns continue in further tables.
func (g *Grid) table(b *strings.Builder, brief bool) {
	var l layout
	var faults []string
	v := g.m.overview(g.o, brief)
	for _, l = range layouts {
		if l.signs && faults == nil {
			faults = g.m.removeFaults(v, g.o)
		}
		if l.width(slices.Concat(v.names, v.claims, v.costs)) <= g.o.Width {
			break
		}
	}
	if len(v.rows) == 0 {
		return
	}

	title, _ := titleParts(g.o.clean(g.m.Title))
	b.WriteString(flow(g.o.Width, []string{title, g.m.aboutRows()}) + "\n")
	columns := v.names
	for _, more := range append(slices.Collect(slices.Chunk(v.claims, 1)), v.costs) {
		if len(more) > 0 && len(columns) > len(v.names) && l.width(slices.Concat(columns, more)) > g.o.Width {
			l.print(b, g.o, columns)
			columns = v.names
		}
		columns = slices.Concat(columns, more)
	}
	l.print(b, g.o, columns)

	if brief && faults != nil {
		v.marks = append(v.marks, footnoteMark+" only under some faults (see -v)")
		faults = nil
	}
	b.WriteString(flow(g.o.Width, v.marks) + flow(g.o.Width, v.mixes) + flow(g.o.Width, v.figures))
	if faults != nil {
		b.WriteString("\n" + footnoteMark + " Results that depend on the faults\n")
	}
	for _, line := range faults {
		b.WriteString(textfmt.Wrap(g.o.Width, "  ", "      ", line))
	}
	if lines := g.m.glossary(g.o.clean); lines != nil {
		b.WriteString("\n" + textfmt.Columns(g.o.Width, lines))
	}
}

// span is the position of a column on the screen.
type span struct{ from, to int }

func (l layout) place(columns []column) (spans []span) {
	at := 0
	for _, c := range columns {
		width := max(utf8.RuneCountInString(c.head), len(c.above))
		if c.claim && l.stairs {
			width = l.gap
		}
		for _, e := range c.cells {
			width = max(width, utf8.RuneCountInString(e.text))
		}
		spans = append(spans, span{at, at + width})
		at += width + l.gap
	}
	return spans
}

func (l layout) width(columns []column) (width int) {
	for j, s := range l.place(columns) {
		width = max(width, s.to, s.from+utf8.RuneCountInString(columns[j].head))
	}
	return width
}

func (l layout) print(b *strings.Builder, o TableOptions, columns []column) {
	if last := &columns[len(columns)-1]; last.claim && l.width(columns) > o.Width {
		// Not even one claim fits, so its name becomes a caption.
		b.WriteString(textfmt.Wrap(o.Width, "", "", last.head))
		last.head, last.claim = "", false
	}
	spans := l.place(columns)
	line := func(cell func(j int, c *column) entry) {
		at := 0
		for j := range columns {
			e := cell(j, &columns[j])
			if e.text == "" {
				continue
			}
			from, width := spans[j].from, utf8.RuneCountInString(e.text)
			if columns[j].right {
				from = spans[j].to - width
			}
			b.WriteString(textfmt.Spaces(from-at) + o.paint(e.color, e.text))
			at = from + width
		}
		if at > 0 {
			b.WriteString("\n")
		}
	}
	bar := entry{text: "│", color: "2"}
	if o.ASCII {
		bar.text = "|"
	}
	var steps []int // the columns whose names have their own line
	for j, c := range columns {
		if c.claim && l.stairs {
			steps = append(steps, j)
		}
	}
	last := max(len(steps), 1)
	for i := range last + 1 {
		line(func(j int, c *column) entry {
			switch step := slices.Index(steps, j); {
			case step >= 0 && step < i:
				return bar
			case step == i, i == last:
				return entry{text: c.head, color: "1"}
			case i == last-1:
				return entry{text: c.above, color: "1"}
			}
			return entry{}
		})
	}
	for i := range columns[0].cells {
		line(func(_ int, c *column) entry { return c.cells[i] })
	}
	b.WriteString("\n")
}

// flow fills lines with the entries of a legend, and breaks one only if it is longer than a line.
func flow(width int, entries []string) string {
	var lines []string
	for _, e := range xslices.Without(entries, "") {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+"  "+e) <= width {
			lines[last] += "  " + e
			continue
		}
		lines = append(lines, strings.Split(strings.TrimSuffix(textfmt.Wrap(width, "", "  ", e), "\n"), "\n")...)
	}
	return strings.Join(append(lines, ""), "\n")
}
