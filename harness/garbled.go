package harness

import (
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// Garbled reports whether the replica holds a value that could not be parsed; see [history.Garbage].
func (r *Replica) Garbled() bool {
	if !r.Present || r.Elsewhere {
		return false
	}
	if r.Values != nil {
		return slices.Contains(r.Values, history.Garbage)
	}
	return r.Value == history.Garbage
}

// AllGarbled reports whether some replicas hold values, and all of those are [Replica.Garbled]. That
// indicates a wrong format of [System.Inspect] rather than corrupt data, so the states are no evidence
// for or against any claim.
func AllGarbled(replicas [][]Replica) bool {
	garbled := false
	for _, row := range replicas {
		for key := range row {
			r := &row[key]
			emptyList := r.Values != nil && len(r.Values) == 0
			if !r.Present || r.Elsewhere || emptyList {
				continue
			}
			if !r.Garbled() {
				return false
			}
			garbled = true
		}
	}
	return garbled
}
