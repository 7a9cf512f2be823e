package defaults

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestChosenScenarioGetsTheNodesThatNNeeds(t *testing.T) {
	s, _ := campaign.Defaults(subjectfile.Must(t, "testdata/habits/scales.yaml"), experiment.Program)
	s.Setting = "default"
	explore := func(e catalogue.Entry) *planner.Sequence {
		q, err := planner.Explore(planner.Request{Spec: s, AnyFault: true, Scenarios: []*catalogue.Entry{&e}})
		require.NoError(t, err, e.Name)
		return q
	}

	own, err := catalogue.Parse([]byte("- {name: own, faults: [kill], load: {nodes: 1}}"), nemesis.Parse)
	require.NoError(t, err)

	all := slices.Concat(own, catalogue.Later(s.World), catalogue.FirstRound(s.World))
	for _, name := range []string{"single-node", "busy-node", "combined-on-one-node", "own"} {
		e := *catalogue.Find(all, name)
		e.Named = !e.Own

		q := explore(e)
		require.NoError(t, q.Scenarios[0].Unfit, name)
		require.Contains(t, q.Ledger.Omissions(), name+" on 1 node, because N = 3 needs 3 nodes, which the runs had instead")
	}
}
