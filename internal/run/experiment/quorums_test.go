package experiment_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestDefaultSettingAcceptsTheQuorums(t *testing.T) {
	for name, c := range map[string]struct {
		workload string
		n, r, w  int
	}{
		"sim-caspaxos-3-2-2-none-0":           {},
		"sim-caspaxos-7-4-4-none-0":           {n: 7, r: 4, w: 4}, // as in earlier releases
		"sim-majority-query-tag-3-1-1-none-0": {n: 3, r: 1, w: 1},
		"sim-majority-query-tag-5-2-4-none-0": {n: 5, r: 2, w: 4},
		"sim-majority-query-tag-3-2-3-none-0": {workload: "register", w: 3},
		"sim-causal-siblings-3-1-2-none-0":    {workload: "siblings", r: 1},
		"sim-caspaxos-5-3-3-none-0":           {workload: "cas-register", n: 5, r: 3, w: 3},
	} {
		s := experiment.Default(reference, experiment.Sim)
		s.Workload, s.N, s.R, s.W = c.workload, c.n, c.r, c.w
		s.Setting = s.DefaultSetting()
		s.Adjust(experiment.AddNodes)
		require.NoError(t, s.Validate(), name)
		require.Equal(t, name, s.Name())
	}
}
