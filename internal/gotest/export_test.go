package gotest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/subject"
)

// Untimed prepares a test in the sim world whose result does not depend on the clock. cut imitates the deadline.
func Untimed(t *testing.T, s *subject.Subject, opts ...Option) (run, cut func()) {
	k, _ := begin(t, s, "register", opts)
	k.progress.stop()
	require.NoError(t, k.prepare(experiment.Sim, "register"))
	k.shrink, k.deadline = time.Hour, new(deadline)
	return k.runAll, func() {
		k.deadline.mu.Lock()
		defer k.deadline.mu.Unlock()
		k.deadline.cut = true
	}
}
