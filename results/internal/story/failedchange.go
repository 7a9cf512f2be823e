package story

import (
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
)

// failedChangeCodes are the violations in which a failed change took effect.
var failedChangeCodes = []checkers.Code{"failed-write-read", "g1a", "dirty-update"}

// failedChange warns if a violation depends on the client's report that a change did not happen.
func failedChange(h *history.History, broken []*checkers.Result) []string {
	const warning = "Warning: the client reported a change as a definite failure%s. If that was a timeout or a lost " +
		"connection, the client must report an unknown outcome, and the violation may be false."
	for _, r := range broken {
		if !slices.Contains(failedChangeCodes, r.Code) {
			continue
		}
		for _, i := range violation.Ops(h, r) {
			if o := &h.Ops[i]; o.Outcome == history.Fail && !o.F.ReadOnly() && !o.Served() {
				return []string{fmt.Sprintf(warning, fmt.Sprintf(" (%q)", textfmt.Clip(h.Error(o), 100)))}
			}
		}
		return []string{fmt.Sprintf(warning, "")}
	}
	return nil
}
