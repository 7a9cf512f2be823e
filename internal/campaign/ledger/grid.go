package ledger

import (
	"slices"
	"strings"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

// A gridCell is the evidence for a claim under a fault, added up over the scopes.
type gridCell struct {
	Evidence
	incomplete bool // some scope lacks evidence
}

// GridTable returns the evidence for the obligations of a world, or of all if world is "". The first row names the claims,
// and each other row is a fault. The table has no rows if there is no obligation.
func (l *Ledger) GridTable(world string) report.Table {
	var claims []checkers.Claim
	var faults []string
	cells := map[Obligation]gridCell{} // without scopes
	for o, e := range l.shownEvidence(world) {
		at := Obligation{Claim: o.Claim, Fault: o.Fault}
		cells[at] = gridCell{cells[at].merge(e), cells[at].incomplete || !e.Decided()}
		faults = union(faults, o.Fault)
		claims = xslices.SortedSet(claims, []checkers.Claim{o.Claim})
	}
	if claims == nil {
		return report.Table{}
	}

	order := checkers.Claims()
	slices.SortStableFunc(claims, func(a, b checkers.Claim) int { return slices.Index(order, a) - slices.Index(order, b) })
	t := report.Table{
		Caption: "Runs in which each claim held under each fault", Names: 1,
		Rows: [][]string{append([]string{"fault"}, xslices.Strings(claims)...)}, Verdicts: map[[2]int]report.Verdict{},
	}

	var legend []string
	for _, fault := range faults {
		row := []string{fault}
		for _, c := range claims {
			text, meaning, verdict := cells[Obligation{Claim: c, Fault: fault}].look()
			t.Verdicts[[2]int{len(t.Rows), len(row)}] = verdict
			legend = union(legend, meaning)
			row = append(row, text)
		}
		t.Rows = append(t.Rows, row)
	}
	if legend = xslices.Without(legend, ""); len(legend) > 0 {
		t.Caption += " (" + strings.Join(legend, "; ") + ")"
	}
	return t
}

// shownEvidence returns the obligations of a world. One under all actions becomes one for each action, because a run
// with one action is no evidence for another.
func (l *Ledger) shownEvidence(world string) Table[Obligation, Evidence] {
	actions := map[Scope][]string{}
	for s := range l.Counts {
		if s.Topic == Fault && strings.HasPrefix(s.Name, actionPrefix) {
			actions[s.Scope] = union(actions[s.Scope], s.Name)
		}
	}
	for o := range l.Evidence {
		if strings.HasPrefix(o.Fault, actionPrefix) {
			actions[o.Scope] = union(actions[o.Scope], o.Fault)
		}
	}

	shown := Table[Obligation, Evidence]{}
	for o, e := range l.Evidence {
		if e.Need == 0 || (world != "" && o.World != world) {
			continue
		}
		faults := []string{o.Fault}
		if o.Fault == harness.ActionKind && actions[o.Scope] != nil {
			faults = actions[o.Scope]
		}
		for _, fault := range faults {
			each := Obligation{o.Scope, o.Claim, fault}
			shown[each] = l.Evidence[each].merge(Evidence{Need: e.Need})
		}
	}
	return shown
}

// look returns the text of a cell, the legend's entry for its mark if it has one, and the verdict that colours it.
func (c gridCell) look() (text, meaning string, verdict report.Verdict) {
	switch {
	case c.Need == 0:
		return "-", "-: not promised", ""
	case c.Broken > 0:
		return "broken in " + textfmt.Count(c.Broken) + " of " + textfmt.Count(c.Held+c.Broken), "", "broken"
	case c.Held == 0:
		return "none", "", "unknown"
	case c.incomplete:
		return textfmt.Count(c.Held) + "*", "*: not in every setting", ""
	}
	return textfmt.Count(c.Held), "", ""
}

// GridText returns the legend and the grid for a terminal, or "". Claims that do not fit the width continue
// in a further table.
func (l *Ledger) GridText(width int) string {
	grid := l.GridTable("")
	rows := grid.Rows
	if rows == nil {
		return ""
	}
	widths := make([]int, len(rows[0]))
	for _, row := range rows {
		for i, cell := range row {
			widths[i] = max(widths[i], len(cell)+2)
		}
	}
	text := grid.Caption + ":\n"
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
