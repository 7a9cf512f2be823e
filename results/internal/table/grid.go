package table

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// Grid prints a matrix at a glance, also while it is still being made: a line for each
// setting, in it a block for each claim, and in that one sign for each column. Claims that do
// not fit the width follow in further grids at the end.
type Grid struct {
	m       *Matrix
	w       io.Writer
	o       TableOptions
	err     error      // the first of w
	grids   [][]string // the claims of each
	letters []string   // over the columns
	name    int        // characters of the longest name of a setting
	step    int        // from one sign to the next
	block   int        // characters of a block
	pitch   int        // from one block to the next
	printed int        // settings of the first grid
}

// usualWidth is that of a screen of which nothing is known.
const usualWidth = 80

// Grid prints the title and the claims, and returns what prints the rest.
func (m *Matrix) Grid(w io.Writer, o TableOptions) *Grid {
	if o.Width == 0 {
		o.Width = usualWidth
	}
	g := &Grid{m: m, w: w, o: o, letters: o.letters(m.Columns)}
	for _, s := range m.settings() {
		g.name = max(g.name, utf8.RuneCountInString(o.clean(s)))
	}
	g.lay(m.claims())
	var b strings.Builder
	if title, _ := titleParts(o.clean(m.Title)); title != "" {
		b.WriteString(textfmt.Wrap(o.Width, "", "", title) + "\n")
	}
	g.head(&b, g.grids[0])
	g.print(&b)
	return g
}

func (g *Grid) print(b *strings.Builder) {
	if g.err == nil {
		_, g.err = io.WriteString(g.w, b.String())
	}
}

// lay decides which claims stand side by side, and how far apart.
func (g *Grid) lay(claims []string) {
	room, signs := g.o.Width-g.name, len(g.letters)
	abreast := max(room/(signs+1), 1)
	grids := (len(claims) + abreast - 1) / abreast
	g.grids = slices.Collect(slices.Chunk(claims, (len(claims)+grids-1)/grids))
	each := room / len(g.grids[0])
	if g.step, g.block = 2, 2*signs-1; g.block+3 > each {
		g.step, g.block = 1, signs
	}
	g.pitch = g.block + min(max(each-g.block, 1), 4)
	for _, claims := range g.grids { // the name of the last one may be longer than its block
		last := utf8.RuneCountInString(g.o.clean(claims[len(claims)-1]))
		g.pitch = max(min(g.pitch, (room+g.block-last)/len(claims)), g.block+1)
	}
}

// head prints the claims over their blocks, and the letters of the columns. Where the claims do
// not fit side by side they are staggered, each with a rule down to its block.
func (g *Grid) head(b *strings.Builder, claims []string) {
	names, high, rule := make([]string, len(claims)), 1, "│"
	if g.o.ASCII {
		rule = "|"
	}
	for i, claim := range claims {
		if names[i] = g.o.clean(claim); i < len(claims)-1 && utf8.RuneCountInString(names[i]) >= g.pitch {
			high = len(claims)
		}
	}
	for line := range high {
		g.line(b, "", claims, func(i int) string {
			switch {
			case high == 1 || i == line:
				return g.o.paint("1", names[i])
			case i < line:
				return g.o.paint("2", rule)
			}
			return ""
		})
	}
	g.line(b, "", claims, func(int) string { return g.o.paint("2", g.spaced(g.letters)) })
}

// spaced puts the signs of a block together.
func (g *Grid) spaced(signs []string) string { return strings.Join(signs, textfmt.Spaces(g.step-1)) }

// line prints the name of a setting, and a text at the place of each claim.
func (g *Grid) line(b *strings.Builder, name string, claims []string, text func(i int) string) {
	line := name
	for i := range claims {
		if s := text(i); s != "" {
			line += textfmt.Spaces(g.name+(i+1)*g.pitch-g.block-visible(line)) + s
		}
	}
	b.WriteString(line + "\n")
}

var escape = regexp.MustCompile("\x1b\\[[0-9;]*m")

// visible counts the characters of a painted text.
func visible(s string) int { return utf8.RuneCountInString(escape.ReplaceAllString(s, "")) }

// Show prints those of the first n settings that are not printed yet. Their cells are final.
func (g *Grid) Show(n int) {
	var b strings.Builder
	g.lines(&b, g.grids[0], g.printed, n)
	g.printed = n
	g.print(&b)
}

func (g *Grid) lines(b *strings.Builder, claims []string, from, to int) {
	for _, setting := range g.m.settings()[from:to] {
		rows, tried := make([]*Row, len(claims)), false
		for i := range g.m.Rows {
			r := &g.m.Rows[i]
			if at := slices.Index(claims, r.Group); at >= 0 && r.Name == setting {
				rows[at] = r
				tried = tried || slices.ContainsFunc(r.Cells, Cell.Tried)
			}
		}
		if g.m.Interrupted && !tried {
			continue
		}
		g.line(b, g.o.clean(setting), claims, func(i int) string {
			if rows[i] == nil {
				return ""
			}
			signs := make([]string, len(g.letters))
			for j := range signs {
				signs[j] = g.o.sign(rows[i].cell(j).mark())
			}
			return g.spaced(signs)
		})
	}
}

// End prints the remaining settings, what the signs mean, the cells that need a look, and at
// last the answer. dir is where the matrix was saved, "" if nowhere. It returns the first
// error of all that was printed.
func (g *Grid) End(dir string) error {
	all := len(g.m.settings())
	g.Show(all)
	var b strings.Builder
	for _, claims := range g.grids[1:] {
		b.WriteString("\n")
		g.head(&b, claims)
		g.lines(&b, claims, 0, all)
	}
	g.legend(&b)
	if g.o.Verbose {
		g.m.details(&b, g.o)
	}
	g.m.notable(&b, g.o)
	g.m.conclude(&b, g.o, dir)
	g.print(&b)
	return g.err
}

// legend says what the letters mean, and the signs that occur.
func (g *Grid) legend(b *strings.Builder) {
	var letters, signs []string
	for i, c := range g.m.Columns {
		letters = append(letters, g.o.paint("1", g.letters[i])+" "+g.o.clean(c))
	}
	occur := map[*mark]bool{}
	g.m.each(func(_ *Row, _ string, c *Cell) { occur[c.mark()] = true })
	for _, s := range gridMarks {
		if occur[s] {
			signs = append(signs, g.o.sign(s)+" "+s.meaning)
		}
	}
	b.WriteString("\n")
	for _, entries := range [][]string{letters, signs} {
		line := ""
		for _, e := range entries {
			if line != "" && visible(line)+3+visible(e) > g.o.Width {
				b.WriteString(line + "\n")
				line = ""
			}
			if line != "" {
				line += "   "
			}
			line += e
		}
		b.WriteString(line + "\n")
	}
}

// letters returns one letter for each column: the first of its name, or if another column has
// that, a later one.
func (o TableOptions) letters(columns []string) []string {
	out, used := make([]string, len(columns)), map[rune]bool{}
	choose := func(i int, from string) {
		for _, r := range from {
			if out[i] == "" && !used[r] && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
				out[i], used[r] = string(r), true
			}
		}
	}
	for i, c := range columns {
		_, size := utf8.DecodeRuneInString(o.clean(c))
		choose(i, o.clean(c)[:size])
	}
	for i, c := range columns {
		choose(i, o.clean(c)+"ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789")
		if out[i] == "" {
			out[i] = "?"
		}
	}
	return out
}
