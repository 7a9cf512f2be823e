package hunt

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
)

func TestViolationInAProbeIsEnteredOncePerBlock(t *testing.T) {
	h := asked(t, "setting", "one-one", "nemesis", "partition", "claims", "linearizable")
	probe := planner.Run{Spec: h.plan.Main().Spec, Entry: &catalogue.Entry{Name: "a-probe"}}
	h.probe(t.Context(), probe)

	user := &observation{planned: planner.Run{Studies: []*planner.Study{{Probes: []planner.Run{probe}}}}}
	require.Contains(t, h.orBrokenProbe(0, user).broken(), checkers.Linearizable)
	require.Same(t, user, h.orBrokenProbe(1, user))
	require.NotEmpty(t, h.orBrokenProbe(h.Block, user).broken())
}
