package experiment

import (
	"fmt"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/diagnose/violation"
	"github.com/assay-chaos/assay/results"
)

// Difference returns why a shrunk run may show another bug than its original, as a sentence. It returns "" if the
// violations of the claim have the same code, and the shrunk one still follows some kind of fault that the original
// followed. Both runs must be checked and have their histories.
func Difference(original, shrunk *results.Run, claim checkers.Claim) string {
	before := checkers.ResultOf(original.Verdicts.Results, claim)
	after := checkers.ResultOf(shrunk.Verdicts.Results, claim)

	var changes []string
	if before.Code != after.Code {
		changes = append(changes, fmt.Sprintf("changed the symptom from %q to %q", before.Code.Name(), after.Code.Name()))
	}

	had := violation.FaultKinds(original.History, original.Account, &before)
	has := violation.FaultKinds(shrunk.History, shrunk.Account, &after)
	if had != nil && xslices.Intersect(had, has) == nil {
		changes = append(changes, "removed every kind of fault that preceded the violation ("+textfmt.List(had)+")")
	}

	if changes == nil {
		return ""
	}
	return "Shrinking " + textfmt.List(changes) + ", so the original run and the shrunk one may show different bugs."
}
