package hunt

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Plans returns runs that a hunt with the given pairs of flags and values can make: n drawn runs, each
// followed by the same run with targeted faults if that is possible.
func Plans(t *testing.T, n int, flags ...string) (plans []experiment.Spec) {
	h := asked(t, flags...)
	for number := range n {
		drawn := h.planned(t, number).Spec
		plans = append(plans, drawn)

		if targeted, err := h.target(leadTo(drawn, drawn.During-100*time.Millisecond)); err == nil {
			plans = append(plans, targeted)
		}
	}
	return plans
}

// ServerPlans returns the runs of a hunt of programs.
func ServerPlans(t *testing.T) []experiment.Spec {
	_, plans := serverHunt(t, func(*Config) {})
	return plans
}

// planned returns the run that has a number, unless earlier runs guide it.
func (h *hunter) planned(t *testing.T, number int) planner.Run {
	run, err := h.plan.Run(t.Context(), h.plan.Slot(number), h.Base.Seed+uint64(number))
	require.NoError(t, err)
	return run
}

func (h *hunter) specs(t *testing.T, runs int) (all []experiment.Spec) {
	for number := range runs {
		all = append(all, h.planned(t, number).Spec)
	}
	return all
}
