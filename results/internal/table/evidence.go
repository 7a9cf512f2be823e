package table

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/report"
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
	if all || len(remarks) <= mostRemarks+1 {
		return slices.Concat(remarks, m.Notes)
	}
	shown := remarks[:min(mostRemarks, len(m.Ledger.Doubts()))]
	more := fmt.Sprintf("For all %d notes, see %s or add -v.", len(remarks), savedTable)
	if names := m.Ledger.Untested(); names != nil {
		more = "Not tested: " + ledger.Largest(names, 120) + ". " + more
	}
	return slices.Concat(shown, []string{more}, m.Notes)
}

// evidence returns the ledger's grid, which may be empty.
func (m *Matrix) evidence() report.Table {
	if m.Ledger == nil {
		return report.Table{}
	}
	return m.Ledger.Grid("")
}
