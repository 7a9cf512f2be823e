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

// planned returns the first run at a position of the sequence, with its schedule.
func (h *hunter) planned(t *testing.T, number int) planner.Run {
	runs := h.plan.RunsAt(number, planner.Abilities{Deletes: h.Base.Subject.Deletes})
	require.NotEmpty(t, runs)

	s, err := h.plan.Main().Resolve(runs[0].Spec)
	require.NoError(t, err)
	runs[0].Spec = s
	return runs[0]
}

func (h *hunter) specs(t *testing.T, runs int) (all []experiment.Spec) {
	for number := range runs {
		all = append(all, h.planned(t, number).Spec)
	}
	return all
}
