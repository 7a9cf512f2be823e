package table

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Grid prints a matrix for a terminal, also while it is still being made. Each setting has a block
// that says in words which claims held, and under which faults the others were broken.
type Grid struct {
	m       *Matrix
	w       io.Writer
	o       TableOptions
	err     error // the first write error
	printed int   // settings
}

// defaultWidth is used for output that is not a terminal.
const defaultWidth = 80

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

// Show prints those of the first n settings that are not printed yet. Their cells must be final.
func (g *Grid) Show(n int) {
	for _, setting := range g.m.settings()[g.printed:n] {
		g.print(g.block(setting))
	}
	g.printed = n
}

// End prints the remaining settings, the cells that need attention and the verdict. dir is where the
// matrix was saved, or "". It returns the first error of all that was printed.
func (g *Grid) End(dir string) error {
	g.Show(len(g.m.settings()))
	var b strings.Builder
	if g.o.Verbose {
		g.m.details(&b, g.o)
	}
	g.m.notable(&b, g.o)
	g.m.conclude(&b, g.o, dir)
	g.print(b.String())
	return g.err
}

// claimsWidth is the width of the column of claims, where the terminal has room for it.
const claimsWidth = 28

// block describes one setting. Claims with the same outcome share a line.
func (g *Grid) block(setting string) string {
	type line struct {
		claims         []string
		outcome, color string
	}
	var lines []line
	tried := false
	for _, claim := range g.m.claims() {
		i := slices.IndexFunc(g.m.Rows, func(r Row) bool { return r.Group == claim && r.Name == setting })
		if i < 0 {
			continue
		}
		tried = tried || slices.ContainsFunc(g.m.Rows[i].Cells, Cell.Tried)
		outcome, color := g.m.outcome(&g.m.Rows[i])
		at := slices.IndexFunc(lines, func(l line) bool { return l.outcome == outcome })
		if at < 0 {
			at, lines = len(lines), append(lines, line{outcome: outcome, color: color})
		}
		lines[at].claims = append(lines[at].claims, claim)
	}
	if g.m.Interrupted && !tried {
		return ""
	}
	o, width := g.o, min(claimsWidth, g.o.Width/2-2)
	text := o.paint("1", o.clean(setting)) + "\n"
	for _, l := range lines {
		left := wrapped(width, o.clean(strings.Join(l.claims, ", ")))
		right := wrapped(o.Width-width-4, o.clean(l.outcome))
		for len(left) > 0 || len(right) > 0 {
			row := "  "
			if len(left) > 0 {
				row, left = row+left[0], left[1:]
			}
			if len(right) > 0 {
				row, right = row+textfmt.Spaces(max(1, width+4-utf8.RuneCountInString(row)))+o.paint(l.color, right[0]), right[1:]
			}
			text += row + "\n"
		}
	}
	return text
}

func wrapped(width int, text string) []string {
	return strings.Split(strings.TrimSuffix(textfmt.Wrap(width, "", "", text), "\n"), "\n")
}

// under names mixes after a verdict. "Broken under no faults" would read as "never broken".
func under(mixes []string) string {
	var parts, faults []string
	for _, mix := range mixes {
		switch mix {
		case "none":
			parts = append(parts, "without faults")
		case "all":
			faults = append(faults, "all faults")
		default:
			faults = append(faults, mix)
		}
	}
	if faults != nil {
		parts = append(parts, "under "+strings.Join(faults, ", "))
	}
	return strings.Join(parts, " and ")
}

// outcome describes the cells of a row, the most urgent first, and returns the colour of that one.
// It omits the mixes under which a promise held, unless there are no others.
func (m *Matrix) outcome(r *Row) (text, color string) {
	var parts []string
	for _, kind := range []*mark{alarmMark, marks[RunFailed], marks[Silent], marks[Undecided], brokenMark, marks[NotSeen], marks[NotTried]} {
		var mixes []string
		for j, column := range m.Columns {
			if r.cell(j).mark() == kind {
				mixes = append(mixes, column)
			}
		}
		switch {
		case mixes == nil:
			continue
		case len(mixes) == len(m.Columns) && len(mixes) > 2:
			parts = append(parts, kind.word+" under every mix")
		default:
			parts = append(parts, kind.word+" "+under(mixes))
		}
		color = cmp.Or(color, kind.color)
	}
	return cmp.Or(strings.Join(parts, "; "), heldMark.word), cmp.Or(color, heldMark.color)
}
