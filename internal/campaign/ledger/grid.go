package ledger

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// Legend explains the cells of [Ledger.Grid].
const Legend = "Runs in which each claim held under each fault (-: not promised; *: not in every setting)"

// Grid returns the evidence for all obligations as rows of text, or nil if there are none. The first row
// names the claims, and each other row is a fault. Scopes are added up, and a "*" remains if one of them
// lacks evidence.
func (l *Ledger) Grid() [][]string { return l.GridIn("") }

// GridIn is [Ledger.Grid] for one world, or for all if world is "".
func (l *Ledger) GridIn(world string) [][]string {
	type position struct {
		claim checkers.Claim
		fault string
	}
	var claims []checkers.Claim
	var faults []string
	sums, missing := map[position]Evidence{}, map[position]bool{}
	for _, o := range l.obligations(func(e Evidence) bool { return e.Need > 0 }) {
		if world != "" && o.World != world {
			continue
		}
		at, e := position{o.Claim, o.Fault}, l.Evidence[o]
		sums[at] = sums[at].merge(e)
		missing[at] = missing[at] || !e.Decided()
		faults = union(faults, o.Fault)
		claims = xslices.AppendNew(claims, o.Claim)
	}
	if claims == nil {
		return nil
	}
	order := checkers.Claims()
	slices.SortStableFunc(claims, func(a, b checkers.Claim) int { return slices.Index(order, a) - slices.Index(order, b) })
	rows := [][]string{append([]string{"fault"}, xslices.Strings(claims)...)}
	for _, fault := range faults {
		row := []string{fault}
		for _, c := range claims {
			at := position{c, fault}
			row = append(row, cellText(sums[at], missing[at]))
		}
		rows = append(rows, row)
	}
	return rows
}

func cellText(e Evidence, missing bool) string {
	switch {
	case e.Need == 0:
		return "-"
	case e.Broken > 0:
		return textfmt.Count(e.Held) + " (" + textfmt.Count(e.Broken) + " broken)"
	case e.Held == 0:
		return "none"
	case missing:
		return textfmt.Count(e.Held) + "*"
	}
	return textfmt.Count(e.Held)
}

// GridText returns the legend and the grid for a terminal, or "". Claims that do not fit the width continue
// in a further table.
func (l *Ledger) GridText(width int) string {
	rows := l.Grid()
	if rows == nil {
		return ""
	}
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], len(cell)+2)
		}
	}
	text := Legend + ":\n"
	for from := 1; from < len(widths); {
		to, used := from+1, widths[0]+widths[from]
		for to < len(widths) && used+widths[to] <= width {
			used += widths[to]
			to++
		}
		for _, row := range rows {
			text += "  " + textfmt.Printable(row[0]) + textfmt.Spaces(widths[0]-2-len(row[0]))
			for i := from; i < to; i++ {
				text += textfmt.Spaces(widths[i]-len(row[i])) + textfmt.Printable(row[i])
			}
			text += "\n"
		}
		from = to
	}
	return text
}
