package table

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/internal/base/report"
	"github.com/assay-chaos/assay/internal/base/textfmt"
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
	// The last remarks are about obligations without evidence. One line names their faults instead.
	shown := min(mostRemarks, len(m.Ledger.Doubts())+len(m.Ledger.Omitted)+len(m.Ledger.Missing()))
	more := fmt.Sprintf("For %d more such notes, see %s or add -v.", len(remarks)-shown, savedTable)
	if faults := m.unmetFaults(); faults != nil {
		more = fmt.Sprintf("Not tested: some promises under %s. For all %d notes, see %s or add -v.",
			textfmt.List(faults), len(remarks), savedTable)
	}
	return slices.Concat(remarks[:shown], []string{more}, m.Notes)
}

func (m *Matrix) unmetFaults() (faults []string) {
	for _, o := range m.Ledger.Unmet() {
		faults = append(faults, o.Fault)
	}
	slices.Sort(faults)
	return slices.Compact(faults)
}

// evidence returns the ledger's grid, which may be empty.
func (m *Matrix) evidence() report.Table {
	if m.Ledger == nil {
		return report.Table{}
	}
	return report.Table{Caption: ledger.Legend, Rows: m.Ledger.Grid(), Names: 1}
}
