package pictures

import (
	"slices"
	"strings"
)

// A legend explains only the marks that its picture has. These methods report whether a mark has a CSS class.

// Draws is for the legend.
func (e *Excerpt) Draws(class string) bool {
	return slices.ContainsFunc(e.Bars, func(b bar) bool { return hasClass(b.Class, class) }) ||
		slices.ContainsFunc(e.Cells, func(c cell) bool { return hasClass(c.Class, class) })
}

// Draws is for the legend.
func (c *Cycle) Draws(class string) bool {
	return slices.ContainsFunc(c.Edges, func(e txnEdge) bool { return e.Class == class })
}

// Draws is for the legend.
func (s *Strips) Draws(class string) bool {
	drawn := func(b stripBar) bool { return b.Class == class }
	return slices.ContainsFunc(s.Rows, func(row strip) bool { return slices.ContainsFunc(row.Bars, drawn) })
}

// Draws is for the legend.
func (d *Diagram) Draws(class string) bool {
	return slices.ContainsFunc(d.Arrows, func(a orderArrow) bool { return a.Class == class })
}

// Draws is for the legend.
func (p *Spacetime) Draws(class string) bool {
	return slices.ContainsFunc(p.Arrows, func(a arrow) bool { return a.Class == class }) ||
		slices.ContainsFunc(p.Marks, func(m spaceMark) bool { return m.Class == class })
}

func hasClass(classes, class string) bool { return slices.Contains(strings.Fields(classes), class) }
