package hunt

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

// Plans returns runs that a hunt with the given pairs of flags and values can make: n drawn runs, each
// followed by the same run with targeted faults.
func Plans(t *testing.T, n int, flags ...string) (plans []experiment.Spec) {
	h := asked(t, flags...)
	next := func(l lead) experiment.Spec {
		s := h.planned(t, len(plans), l)
		plans = append(plans, s)
		return s
	}
	for range n {
		drawn := next(lead{})
		next(leadTo(drawn, drawn.During-100*time.Millisecond))
	}
	return plans
}

// ServerPlans returns the runs of a hunt of programs.
func ServerPlans(t *testing.T) []experiment.Spec {
	_, plans := serverHunt(t, func(*Config) {})
	return plans
}

func (h *hunter) planned(t *testing.T, number int, l lead) experiment.Spec {
	s, err := h.plan(number, &l).next(h.rng(number, ofRuns), h.Base.Seed+uint64(number), &l)
	require.NoError(t, err)
	return s
}

// plan returns the swarm of a simulated run, and completes its lead.
func (h *hunter) plan(number int, from *lead) *swarm {
	return h.planner.(interface{ choose(int, *lead) *swarm }).choose(number, from)
}

func (h *hunter) try(ctx context.Context, number int, from lead) *observation {
	w := h.plan(number, &from)
	return h.tryIn(ctx, w, number, from)
}

func (h *hunter) real() *realPlanner { return h.planner.(*realPlanner) }
