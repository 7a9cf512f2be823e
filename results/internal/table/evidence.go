package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
)

// mostDoubts is how many doubts of the ledger stand beside the verdict.
const mostDoubts = 3

// notes returns the sentences that qualify the verdict. Unless all are wanted, it counts some of them.
func (m *Matrix) notes(all bool) []string {
	remarks, gaps := m.remarks(all)
	if len(m.Untested) > 0 {
		remarks = append(remarks, "Not tested: "+strings.Join(m.Untested, "; ")+".")
	}

	// These gaps are not those of the whole matrix, nor of a whole row.
	if all {
		remarks = append(remarks, xslices.Map(gaps, func(gap string) string { return "Gap in the evidence: " + gap + "." })...)
	} else if len(gaps) > 0 {
		remarks = append(remarks, "Gaps in the evidence of at least one row (see -v): "+ledger.Largest(m.Ledger.Untested(), 120)+".")
	}
	return slices.Concat(remarks, m.Notes)
}

// remarks separates the ledger's remarks, which begin with its doubts and end with its omissions.
func (m *Matrix) remarks(all bool) (others, omissions []string) {
	if m.Ledger == nil || m.Ledger.Remarks() == nil {
		return nil, nil
	}

	omissions = m.Ledger.Omissions()
	others = m.Ledger.Remarks()
	others = others[:len(others)-len(omissions)]
	if doubts := len(m.Ledger.Doubts()); !all && doubts > mostDoubts+1 {
		more := fmt.Sprintf("For %d more such notes, see %s or add -v.", doubts-mostDoubts, savedTable)
		others = slices.Replace(others, mostDoubts, doubts, more)
	}
	return others, omissions
}

// evidence returns the ledger's grid, which may be empty.
func (m *Matrix) evidence() report.Table {
	if m.Ledger == nil {
		return report.Table{}
	}
	return m.Ledger.GridTable("")
}
