// Package thorough keeps the import path of a type that the released field hunt.Report.Behaviours
// has. New code uses package confidence.
package thorough

import "github.com/assay-chaos/assay/internal/domain/confidence"

// Discoveries is a [confidence.Discoveries].
type Discoveries confidence.Discoveries

// Add records the behaviours of a run.
func (d Discoveries) Add(run int, behaviours ...string) {
	confidence.Discoveries(d).Add(run, behaviours...)
}

// Novelty bounds the probability that one more independent run shows a new behaviour.
func (d Discoveries) Novelty(independent []int) float64 {
	return confidence.Discoveries(d).Novelty(independent)
}
