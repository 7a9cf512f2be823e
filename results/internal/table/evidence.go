package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// mostRemarks is how many remarks of the ledger stand beside the verdict.
const mostRemarks = 3

// notes returns the sentences that qualify the verdict.
func (m *Matrix) notes(all bool) []string {
	if m.Ledger == nil {
		return m.Notes
	}
	remarks := m.Ledger.Remarks()
	if more := len(remarks) - mostRemarks; more > 1 && !all {
		remarks = append(remarks[:mostRemarks], fmt.Sprintf("For %d more such notes, see %s or add -v.", more, savedTable))
	}
	return slices.Concat(remarks, m.Notes)
}

// evidence returns the ledger's grid, or nil.
func (m *Matrix) evidence() [][]string {
	if m.Ledger == nil {
		return nil
	}
	return m.Ledger.Grid()
}

func (m *Matrix) markdownEvidence(b *strings.Builder) {
	for i, row := range m.evidence() {
		for j := range row {
			row[j] = mdText(row[j])
		}
		line := "| " + strings.Join(row, " | ") + " |\n"
		if i == 0 {
			line = "\n" + ledger.Legend + ":\n\n" + line + "| --- |" + strings.Repeat(" --: |", len(row)-1) + "\n"
		}
		b.WriteString(line)
	}
}
