// Package cputime measures processor time, for tests that bound what something costs:
// the time on the wall depends on who else is at work on the machine.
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
