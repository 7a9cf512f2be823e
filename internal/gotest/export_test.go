package gotest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// Untimed prepares a test in the sim world whose result does not depend on the clock.
func Untimed(t *testing.T, s *subject.Subject, opts ...Option) (run func()) {
	k, _ := begin(t, s, "register", opts)
	k.progress.stop()
	k.readAcceptances()
	require.NoError(t, k.prepare(experiment.Sim, "register"))
	k.shrink = time.Hour
	k.deadline.timeout = 0
	return k.runAll
}

// Overrun makes every further test of this process lack the time for a run, once it has begun.
func Overrun() {
	deadlineOf = func(*testing.T) *deadline {
		d := deadlineAfter(0, time.Hour)
		d.slowest = time.Hour
		return d
	}
}

// LeaveTime makes every further test of this process begin near the end of a long timeout.
func LeaveTime(left time.Duration) {
	const timeout = 100 * time.Hour
	deadlineOf = func(*testing.T) *deadline { return deadlineAfter(timeout-left, timeout) }
}
