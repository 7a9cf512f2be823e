//go:build chaos

package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results/experiment"
)

// The store never syncs. It has one node here, so that no failover can be what loses the writes.
func TestPowerLosesWritesInContainers(t *testing.T) {
	testsize.Long(t)
	need.Engine(t)
	s := experiment.Default(subject, experiment.Docker)
	s.Setting, s.Nodes, s.Nemesis, s.Seed = "failover", 1, "power:all", 1
	s.Before, s.During, s.Recovery = 2*time.Second, 3*time.Second, time.Second
	s.Settle = time.Second // no other node can return the lost writes
	s.Keys = 1000          // so that what was lost is not written again
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Logf: t.Logf})
	require.NoError(t, err)
	t.Log("\n" + out.Story())
	require.Equal(t, checkers.Broken, out.Result(checkers.NoLostWrites).Verdict)
}
