package table

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/xslices"
)

const lessonsHeading = "What the comparison shows"

// lessons compares the rows: by their quorums, by the faults that break them, and by their availability.
func (m *Matrix) lessons() []string {
	if len(m.settings()) < 2 || m.Interrupted {
		return nil
	}
	return xslices.Without(slices.Concat([]string{m.overlapLesson()}, m.faultLessons(), []string{m.costLesson()}), "")
}

// overlapLesson names the weakest claim that rows with R+W>N broke without breaking a promise.
func (m *Matrix) overlapLesson() string {
	overlapping := xslices.Filter(m.settings(), func(row string) bool { return m.setup(row).Overlap() })
	for _, claim := range []string{string(checkers.FreshReads), string(checkers.Linearizable)} {
		if broke := xslices.Intersect(overlapping, m.rowsWith(claim, claimBroken)); len(broke) > 0 {
			return joinWords("R+W>N is not enough:", m.who(broke), wordingOf(claim).broken, "despite it.")
		}
	}
	return ""
}

// faultLessons has a sentence for each mix that alone broke a claim. It takes the claim that most rows lost that way.
func (m *Matrix) faultLessons() (lessons []string) {
	for _, mix := range m.Columns {
		only := standing{outcome: claimBroken, under: under([]string{mix}), sole: true}
		lesson, most := "", 1
		for _, claim := range m.allClaims() {
			rows := xslices.Filter(m.settings(), func(row string) bool { return m.standing(claim, row) == only })
			if len(rows) >= most {
				most = len(rows)
				lesson = joinWords(m.who(rows), wordingOf(claim).broken, "only", only.under) + "."
			}
		}
		lessons = append(lessons, lesson)
	}
	return lessons
}

// costLesson names the first claim that only less available rows kept.
func (m *Matrix) costLesson() string {
	for _, claim := range m.allClaims() {
		kept := m.mostServed(m.rowsWith(claim, claimHeld, partlyHeld))
		broke := m.mostServed(m.rowsWith(claim, claimBroken))
		if kept > 0 && broke > kept+widestServedTie {
			return fmt.Sprintf("In partitions, rows that %s served at most %s of requests, others up to %s.",
				wordingOf(claim).held, percent(kept), percent(broke))
		}
	}
	return ""
}

// mostServed returns the highest availability of some rows, or -1 if none was measured.
func (m *Matrix) mostServed(rows []string) float64 {
	most := -1.0
	for _, row := range rows {
		if served := m.setup(row).Cost.Served; served != nil {
			most = max(most, *served)
		}
	}
	return most
}
