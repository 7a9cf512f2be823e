// Package refusal marks the errors that refuse a usable subject because it probably has a mistake. Releases add such
// checks, and must still open the runs that earlier ones stored, so these errors apply only to new runs.
//
// A function that returns such an error must have made all its other checks, and its results must be complete.
package refusal

import "errors"

type ofNewRuns struct{ error }

func (r ofNewRuns) Unwrap() error { return r.error }

// OfNewRuns marks an error, which may be nil.
func OfNewRuns(err error) error {
	if err == nil {
		return nil
	}
	return ofNewRuns{err}
}

// Applies reports whether an error, which may be nil, rules out a new or a stored run.
func Applies(err error, stored bool) bool {
	if stored && errors.As(err, new(ofNewRuns)) {
		return false
	}
	return err != nil
}
