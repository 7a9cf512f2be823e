package hunt

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/results/experiment"
)

// Plans returns runs that a hunt with the given pairs of flags and values can make: n drawn runs, each
// followed by a mutant and by that mutant with targeted faults.
func Plans(t *testing.T, n int, flags ...string) (plans []experiment.Spec) {
	h := asked(t, flags...)
	next := func(l lead) experiment.Spec {
		number := len(plans)
		s, err := h.plan(number, &l).next(h.chances(number, ofRuns), h.Base.Seed+uint64(number), &l)
		require.NoError(t, err)
		plans = append(plans, s)
		return s
	}
	for range n {
		mutant := next(lead{parent: leadTo(next(lead{}), 0).parent})
		next(leadTo(mutant, mutant.During-100*time.Millisecond))
	}
	return plans
}
