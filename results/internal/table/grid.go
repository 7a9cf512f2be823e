package table

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Grid prints a matrix for a terminal: a line per setting, with its quorums, a column per claim, and
// its cost.
type Grid struct {
	m     *Matrix
	w     io.Writer
	o     TableOptions
	brief bool  // details are omitted, so that the table stays on the screen
	err   error // the first write error
}

// defaultWidth is used for output that is not a terminal.
const defaultWidth = 100

// Grid prints the title, and returns the printer for the rest.
func (m *Matrix) Grid(w io.Writer, o TableOptions) *Grid {
	o.Width = cmp.Or(o.Width, defaultWidth)
	g := &Grid{m: m, w: w, o: o}
	if title, _ := titleParts(o.clean(m.Title)); title != "" {
		g.print(textfmt.Wrap(o.Width, "", "", title) + "\n")
	}
	return g
}

func (g *Grid) print(text string) {
	if g.err == nil {
		_, g.err = io.WriteString(g.w, text)
	}
}

// Show does nothing.
//
// Deprecated: The widths of the columns depend on all settings, so [Grid.End] prints them together.
func (g *Grid) Show(n int) {}

// End prints the table, the cells that need attention and the verdict. dir is where the matrix was
// saved, or "". It returns the first error of all that was printed.
func (g *Grid) End(dir string) error {
	const screen = 40
	text := g.render(dir)
	if !g.o.Verbose && strings.Count(text, "\n") > screen {
		g.brief = true
		text = g.render(dir)
	}
	g.print(text)
	return g.err
}

func (g *Grid) render(dir string) string {
	var b strings.Builder
	g.table(&b)
	if g.o.Verbose {
		g.m.details(&b, g.o)
	}
	g.m.notable(&b, g.o)
	g.m.conclude(&b, g.o, dir, g.brief)
	g.m.printAdvice(&b, g.o)
	return b.String()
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
func (g *Grid) table(b *strings.Builder) {
	var l layout
	var faults []string
	v := g.m.overview(g.o)
	for _, l = range layouts {
		if l.signs && faults == nil {
			faults = v.removeFaults()
		}
		if l.width(slices.Concat(v.names, v.claims, v.costs)) <= g.o.Width {
			break
		}
	}
	if v.lines == 0 {
		return
	}
	columns := v.names
	for _, more := range append(slices.Collect(slices.Chunk(v.claims, 1)), v.costs) {
		if len(more) > 0 && len(columns) > len(v.names) && l.width(slices.Concat(columns, more)) > g.o.Width {
			l.print(b, g.o, columns)
			columns = v.names
		}
		columns = slices.Concat(columns, more)
	}
	l.print(b, g.o, columns)
	if g.brief && faults != nil {
		b.WriteString(flow(g.o.Width, append(v.marks, footnoteMark+" under some faults (see -v)")))
		if v.figures != nil {
			b.WriteString(flow(g.o.Width, []string{"avail, stale: during partitions", "r/w ms: read/write latency"}))
		}
		return
	}
	b.WriteString(flow(g.o.Width, v.marks) + flow(g.o.Width, v.mixes))
	if v.figures != nil {
		b.WriteString(flow(g.o.Width, v.figures))
	}
	if faults != nil {
		b.WriteString("\n" + footnoteMark + " Results that depend on the faults\n")
	}
	for _, line := range faults {
		b.WriteString(textfmt.Wrap(g.o.Width, "  ", "      ", line))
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
	for _, e := range entries {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+"  "+e) <= width {
			lines[last] += "  " + e
			continue
		}
		lines = append(lines, strings.Split(strings.TrimSuffix(textfmt.Wrap(width, "", "  ", e), "\n"), "\n")...)
	}
	return strings.Join(lines, "\n") + "\n"
}
