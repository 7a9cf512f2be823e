// Package cputime measures processor time, for tests that bound a cost. Elapsed time would depend on the machine's
// load.
package cputime

import (
	"time"

	"github.com/assay-chaos/assay/internal/base/cputime"
)

// Spent returns the processor time that this process took while f ran, in all of its
// threads.
func Spent(f func()) time.Duration {
	before := cputime.Used()
	f()
	return cputime.Used() - before
}
