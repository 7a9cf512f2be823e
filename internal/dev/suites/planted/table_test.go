package planted

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// row is a bug with its place in the catalogue, and what came of planting it.
type row struct {
	part, area string
	bug
	found *finding // nil: it was not, or not as it has to be
}

// table tells what was found, in Markdown.
func table(rows []*row) string {
	var b strings.Builder
	var seconds []float64
	var seeds, told, ops, faults []int
	found := 0
	b.WriteString("| area | bug | caught by | found | seeds | CPU s | story: operations told, of the run's; faults |\n|---|---|---|---|--:|--:|---|\n")
	for _, r := range rows {
		cells := []string{r.area, r.name, r.by.String(), "**no**", "", "", ""}
		if f := r.found; f != nil {
			found++
			cells[3], cells[5] = "yes", fmt.Sprintf("%.1f", f.cpu.Seconds())
			if f.seeds > 0 {
				cells[4] = textfmt.Count(f.seeds)
				seeds, seconds = append(seeds, f.seeds), append(seconds, f.cpu.Seconds())
			}
			if s := f.small; s != nil {
				cells[6] = fmt.Sprintf("%d of %s; %d", s.told, textfmt.Count(s.ops), s.faults)
				ops, faults = append(ops, s.ops), append(faults, s.faults)
				if s.told > 0 { // a claim about replicas or time tells none
					told = append(told, s.told)
				}
			}
		}
		b.WriteString("| " + strings.Join(cells, " | ") + " |\n")
	}
	summary := fmt.Sprintf("Found: %d of %d.", found, len(rows))
	if seeds != nil {
		summary += fmt.Sprintf(" By hunts: %d, with a median of %d seeds and %.1f CPU s, and at most %s seeds and %.1f CPU s.",
			len(seeds), median(seeds), median(seconds), textfmt.Count(slices.Max(seeds)), slices.Max(seconds))
	}
	if ops != nil {
		summary += fmt.Sprintf("\nShrunk for %v at most, the median run has %s and %s, and its story tells %s.",
			*shrink, textfmt.Plural(median(ops), "operation"), textfmt.Plural(median(faults), "fault"), textfmt.Plural(median(told), "operation"))
	}
	return summary + "\n\n" + b.String()
}

// median is the upper one, and zero of nothing.
func median[T cmp.Ordered](of []T) (m T) {
	if len(of) > 0 {
		m = slices.Sorted(slices.Values(of))[len(of)/2]
	}
	return m
}
