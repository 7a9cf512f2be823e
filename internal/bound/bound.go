// Package bound keeps the import path of a type that the released variable experiment.Workers has.
// New code uses package rangecheck.
package bound

import "github.com/assay-chaos/assay/internal/base/rangecheck"

// Range is a [rangecheck.Range].
type Range[T int] rangecheck.Range[T]

// Check returns an error if v is out of range.
func (r Range[T]) Check(v T) error { return rangecheck.Range[T](r).Check(v) }
