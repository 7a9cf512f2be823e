package rundir

import (
	"github.com/assay-chaos/assay/checkers"
)

// Theory is what is expected of a claim in the setting of a run, under its faults.
type Theory struct {
	Claim checkers.Claim `json:"claim"`
	// By names the subject that states the expectation. It is "" for theory, and [ByDefault] for a default.
	By string `json:"by,omitempty"`
	// Promised means that any violation is a defect. Otherwise the claim is expected to break eventually, even if
	// it held in this run.
	Promised bool   `json:"promised"`
	Reason   string `json:"reason"`
	// Informational: only the workload added the claim, so it does not affect the verdict.
	Informational bool `json:"informational,omitempty"`
	// Broken of Runs runs of a claims matrix broke it; 0 of 0 where nobody has
	// measured that. They are short, with much load on few keys.
	Broken int `json:"matrix_broken,omitempty"`
	Runs   int `json:"matrix_runs,omitempty"`
}

// ByDefault marks a default promise of a setting that lists none.
const ByDefault = "by default"

// TheoryOf is what is expected of a claim, nil if nothing is known.
func (t *Test) TheoryOf(c checkers.Claim) *Theory {
	for i := range t.Theory {
		if t.Theory[i].Claim == c {
			return &t.Theory[i]
		}
	}
	return nil
}
