package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// details prints what the grid leaves out: what was run, rates, reasons, prices, and all
// counterexamples.
func (m *Matrix) details(b *strings.Builder, o TableOptions) {
	if _, about := titleParts(o.clean(m.Title)); about != "" {
		b.WriteString("\n" + textfmt.Wrap(o.Width, "", "", about))
	}
	m.rates(b, o)
	m.aims(b, o)
	m.reasons(b, o)
	if m.Prices != nil {
		m.Prices.print(b, o, m.Label)
	}
	m.paths(b, o)
}

func (o TableOptions) heading(b *strings.Builder, text string) {
	text = strings.TrimSuffix(textfmt.Wrap(o.Width, "", "", o.clean(text)), "\n")
	fmt.Fprintf(b, "\n%s\n\n", o.paint("1", text))
}

// rates prints how many runs broke each cell, of the rows in which any did, and what that says
// of the rate.
func (m *Matrix) rates(b *strings.Builder, o TableOptions) {
	var rows []sheetRow
	seen := map[[2]int]bool{} // runs, and how many of them were broken
	for i := range m.Rows {
		r, eventful := &m.Rows[i], false
		row := sheetRow{group: o.clean(r.Group), head: "  " + o.clean(m.Label(r.Name))}
		for j := range m.Columns {
			c := r.cell(j)
			text := "-"
			if c.Tried() {
				broken, runs := c.ordinary()
				text = fmt.Sprintf("%d/%d", broken, runs)
				seen[[2]int{runs, broken}] = true
			}
			if c.Aim != "" {
				text += "*"
			}
			unsure := c.Unknown + c.Failed
			if unsure > 0 {
				text += fmt.Sprintf(" %d?", unsure)
			}
			eventful = eventful || c.Broken+unsure > 0
			row.cells = append(row.cells, sheetCell{[]string{text}, c.mark().color})
		}
		if eventful {
			rows = append(rows, row)
		}
	}
	if rows != nil {
		o.heading(b, "Broken runs out of all runs, for rows with any")
		o.sheet(b, m.Columns, rows)
	}
	var rates []string
	for _, n := range slices.SortedFunc(maps.Keys(seen), func(x, y [2]int) int { return slices.Compare(x[:], y[:]) }) {
		rates = append(rates, fmt.Sprintf("%d/%d: %s", n[1], n[0], Cell{Runs: n[0], Broken: n[1]}.rate()))
	}
	b.WriteString("\n" + textfmt.Wrap(o.Width, "", "  ", o.clean("95 % intervals of the rate: "+strings.Join(rates, ", "))))
}

// aims prints the cells that only an aimed run broke, by its load.
func (m *Matrix) aims(b *strings.Builder, o TableOptions) {
	cells := map[string][]string{}
	m.each(func(row *Row, column string, c *Cell) {
		if c.Aim != "" {
			cells[c.Aim] = append(cells[c.Aim], m.where(row, column))
		}
	})
	if len(cells) > 0 {
		o.heading(b, "* Broken only by an aimed run, with another load")
	}
	for _, aim := range slices.Sorted(maps.Keys(cells)) {
		b.WriteString(textfmt.Wrap(o.Width, "  ", "    ", o.clean(aim)))
		for _, where := range cells[aim] {
			b.WriteString(textfmt.Wrap(o.Width, "      ", "        ", o.clean(where)))
		}
	}
}

// reasons prints why theory expects each claim to hold or to break, and where.
func (m *Matrix) reasons(b *strings.Builder, o TableOptions) {
	type reason struct {
		text  string
		where []string
	}
	o.heading(b, "Why each claim should hold or break")
	for _, claim := range m.groups() {
		var all []reason
		for i := range m.Rows {
			r := &m.Rows[i]
			if r.Group != claim {
				continue
			}
			columns := map[string][]string{}
			for j, column := range m.Columns {
				if c := r.cell(j); c.Note != "" {
					text := fmt.Sprintf("%s: %s", c.Expected, c.Note)
					columns[text] = append(columns[text], column)
				}
			}
			for _, text := range slices.Sorted(maps.Keys(columns)) {
				same := xslices.FindOrAppend(&all, reason{text: text}, func(x reason) bool { return x.text == text })
				where := m.Label(r.Name)
				if of := columns[text]; len(of) < len(m.Columns) {
					where += " (" + strings.Join(of, ", ") + ")"
				}
				same.where = append(same.where, where)
			}
		}
		if len(all) > 0 {
			b.WriteString(o.paint("1", o.clean(claim)) + "\n")
		}
		for _, x := range all {
			b.WriteString(textfmt.Wrap(o.Width, "  ", "    ", o.clean(x.text)))
			b.WriteString(textfmt.Wrap(o.Width, "      ", "      ", o.clean(strings.Join(x.where, ", "))))
		}
	}
}

// paths prints the run directories of the counterexamples, with the claims that each breaks.
func (m *Matrix) paths(b *strings.Builder, o TableOptions) {
	var dirs []string
	breaks := map[string][]string{}
	m.each(func(row *Row, _ string, c *Cell) {
		if c.Path == "" {
			return
		}
		if breaks[c.Path] == nil {
			dirs = append(dirs, c.Path)
		}
		breaks[c.Path] = append(breaks[c.Path], row.Group)
	})
	if dirs == nil {
		return
	}
	o.heading(b, "Counterexamples")
	for _, dir := range dirs {
		b.WriteString(textfmt.Wrap(o.Width, "  ", "      ", o.clean(dir+": "+strings.Join(breaks[dir], ", "))))
	}
}
