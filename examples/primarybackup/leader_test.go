//go:build !wasip1

package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results/experiment"
)

// Node 0 is the primary, but while it is cut off the others follow node 1.
func TestKillStrikesWhoeverIsPrimary(t *testing.T) {
	testsize.Long(t)
	store := &assay.Subject{Name: subject.Name, Settings: []assay.Setting{{Name: "failover", System: simulated{}}}}
	s := experiment.Default(store, experiment.Program)
	s.Setting, s.Seed, s.Rate, s.During = "failover", 1, 50, 7*time.Second
	s.Workload, s.Nemesis = "register", "partition:leader@0s-3s,kill:leader@1500ms-2500ms,kill:leader@6s-7s"
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	var killed []int
	for _, f := range out.Run.History.Faults {
		require.True(t, f.Felt().OK, out.Story())
		if f.Kind == "kill" {
			killed = append(killed, f.Nodes...)
		}
	}
	require.Equal(t, []int{1, 0}, killed, out.Story())
}
