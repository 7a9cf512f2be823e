package crashpoints

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

func TestRunsSpentOnOneKindOfSuspect(t *testing.T) {
	const states = 10
	for name, tc := range map[string]struct {
		failsIntact, runFails              bool
		runs, failed, unconfirmed, excused int
	}{
		"never confirmed":      {runs: maxAttempts, unconfirmed: states},
		"usual for lone nodes": {failsIntact: true, runs: 1, excused: states},
		"every restart fails":  {failsIntact: true, runFails: true, runs: 1, failed: states},
	} {
		t.Run(name, func(t *testing.T) {
			runs := 0
			s := &step{Explorer: &Explorer{attempts: map[suspected]int{}}}
			s.Run = func(context.Context, experiment.Spec, *crashpoint.Recording) (*trial.Outcome, bool) {
				runs++
				return nil, tc.runFails
			}
			why := suspect(checkers.Recovers, "not ready", "no leader")
			state := &crashpoint.State{Crash: crashpoint.Crash{Site: "after-write/data/log"}}
			from := &source{intact: map[int]*crashpoint.State{0: state}, baseline: map[int]suspected{0: {}}}
			if tc.failsIntact {
				from.baseline[0] = why.suspected
			}
			for range states {
				require.NoError(t, s.investigate(t.Context(), &candidate{State: state, source: from}, why))
			}
			require.Equal(t, tc.runs, runs)
			require.Equal(t, tc.failed, s.covered.Failed)
			require.Equal(t, tc.unconfirmed, s.covered.Unconfirmed)
			require.Equal(t, tc.excused, s.covered.Excused)
			require.Zero(t, s.covered.Recovered)
			require.Equal(t, !tc.runFails, from.impatient)
		})
	}
}
