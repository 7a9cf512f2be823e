package table

import (
	"strings"
	"unicode/utf8"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// sheetRow is a row of a table of words and numbers. group is a heading over it and its
// neighbours of the same group; cells has one entry a column.
type sheetRow struct {
	group, head string
	cells       []sheetCell
}

type sheetCell struct {
	lines []string
	color string
}

// sheet prints such a table. Where it is wider than the screen it is printed as several, each
// with as many columns as fit.
func (o TableOptions) sheet(b *strings.Builder, columns []string, rows []sheetRow) {
	name, widths := 0, make([]int, len(columns))
	for j, c := range columns {
		widths[j] = utf8.RuneCountInString(o.clean(c))
	}
	for _, r := range rows {
		name = max(name, utf8.RuneCountInString(r.head))
		for j, c := range r.cells {
			for _, l := range c.lines {
				widths[j] = max(widths[j], utf8.RuneCountInString(l))
			}
		}
	}
	for i, block := range columnBlocks(widths, name, o.Width) {
		if i > 0 {
			b.WriteString("\n")
		}
		line := func(head string, cell func(j int) (text, color string)) {
			l := head + textfmt.Spaces(name-utf8.RuneCountInString(head))
			for _, j := range block {
				text, color := cell(j)
				l += "  " + o.paint(color, text) + textfmt.Spaces(widths[j]-utf8.RuneCountInString(text))
			}
			b.WriteString(strings.TrimRight(l, " ") + "\n")
		}
		line("", func(j int) (string, string) { return o.clean(columns[j]), "2" })
		group := ""
		for _, r := range rows {
			if r.group != group {
				group = r.group
				b.WriteString(o.paint("1", group) + "\n")
			}
			high := xslices.Max(block, func(j int) int { return len(r.cells[j].lines) })
			for k := range high {
				head := r.head
				if k > 0 {
					head = ""
				}
				line(head, func(j int) (text, color string) {
					if c := &r.cells[j]; k < len(c.lines) {
						text = c.lines[k]
					}
					return text, r.cells[j].color
				})
			}
		}
	}
}

// columnBlocks cuts columns of the given widths, with names before them, into runs
// that fit a width.
func columnBlocks(widths []int, name, width int) [][]int {
	var out [][]int
	var block []int
	used := name
	for j := range widths {
		w := 2 + widths[j]
		if len(block) > 0 && used+w > width {
			out, block, used = append(out, block), nil, name
		}
		block = append(block, j)
		used += w
	}
	return append(out, block)
}
