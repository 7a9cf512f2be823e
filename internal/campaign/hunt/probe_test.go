package hunt

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/results"
)

func TestViolationInAProbeCountsWithoutTimeForARun(t *testing.T) {
	h := asked(t, "setting", "one-one", "nemesis", "partition", "claims", "linearizable")
	h.probe(t.Context(), planner.Run{Spec: h.plan.Main().Spec, Entry: &catalogue.Entry{Name: "a-probe"}})
	h.budget.deadline = time.Unix(1, 0)

	require.NoError(t, h.search(t.Context()))
	require.Equal(t, results.ExitBroken, h.report.ExitStatus())
}

func TestViolationInAProbeIsEnteredOncePerBlock(t *testing.T) {
	h := asked(t, "setting", "one-one", "nemesis", "partition", "claims", "linearizable")
	probe := planner.Run{Spec: h.plan.Main().Spec, Entry: &catalogue.Entry{Name: "a-probe"}}
	h.probe(t.Context(), probe)

	user := &observation{planned: planner.Run{Studies: []*planner.Study{{Probes: []planner.Run{probe}}}}}
	require.Contains(t, h.orBrokenProbe(0, user).broken(), checkers.Linearizable)
	require.Same(t, user, h.orBrokenProbe(1, user))
	require.NotEmpty(t, h.orBrokenProbe(h.Block, user).broken())
}
