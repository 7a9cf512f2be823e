//go:build nightly && !wasip1

package main

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/diagnose/explain"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/experiment"
	"github.com/assay-chaos/assay/results/rundir"
)

// A backup takes over as soon as the primary is cut off, in the function primary.
func TestExplainFindsThePartitionAndTheTakeover(t *testing.T) {
	store := &assay.Subject{Name: subject.Name, Settings: []assay.Setting{{Name: "failover", System: simulated{}}}}
	s := experiment.Default(store, experiment.Program)
	s.Setting, s.Seed, s.Rate, s.Keys, s.Nemesis = "failover", 1, 100, 2, "partition:leader@0s-1200ms"
	s.Workload, s.Claims = "register", []checkers.Claim{checkers.Linearizable}
	s.SetDuration(4 * time.Second)
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Verdict)
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	s, err = experiment.FromRecord(run.Test, []*assay.Subject{store})
	require.NoError(t, err)

	e, err := explain.Run(t.Context(), run, s, explain.Options{Claim: checkers.Linearizable, Runs: 50})
	require.NoError(t, err)
	text, fault := results.ExplanationStory(e), run.History.Faults[0]
	require.NotNil(t, e.Window, text)
	require.True(t, int64(e.Window.From) < fault.End && fault.Start < int64(e.Window.To), text)
	i := slices.IndexFunc(e.Ranking.Functions, func(f rundir.Suspect) bool { return f.Function == "main.(*server).primary" })
	require.GreaterOrEqual(t, i, 0, text)
	require.True(t, e.Ranking.Functions[i].Significant, text)
	t.Log("\n" + text)
}
