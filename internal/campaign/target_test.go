package campaign

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results/rundir"
)

// Reads that do not write back return values which one replica has. On a quick network, only targeting shows that.
func TestVariationsTargetTheirOwnExposures(t *testing.T) {
	buggy, fixed := storeSystem(t, "majority-query-tag"), storeSystem(t, "abd")
	known := saveTargetedFailure(t, buggy)

	rate := known.Test.Recurrence
	require.NotEmpty(t, rate.Exposure)
	require.Equal(t, FewestRecurrences, rate.Failed)
	require.Empty(t, rate.Plan.Reread)

	standing := func(system sim.System) ledger.Standing {
		stored, err := known.Spec(subjectOf(system), RepeatableBudget)
		require.NoError(t, err)
		stored.MaxOps = 1 // This hides the failure from the stored seed, as an edit may.

		var l ledger.Ledger
		evidence := known.Recheck(t.Context(), stored, func(ctx context.Context, s experiment.Spec) (ledger.Run, string) {
			out, err := experiment.Execute(ctx, s, experiment.Options{})
			require.NoError(t, err)
			run := Classify(ctx, &s, out, nil, nil)
			l.Add(run)
			return run, out.Hash
		})
		l.Know(known.Cases()[0], evidence)
		return l.Standing(known.Cases()[0])
	}
	require.Equal(t, ledger.StillFailing, standing(buggy))
	require.Equal(t, ledger.Fixed, standing(fixed))

	withoutExposures := struct{ sim.System }{buggy}
	require.NotEqual(t, ledger.Fixed, standing(withoutExposures))
}

func TestRateKeepsTheFaultsOfTargeting(t *testing.T) {
	v := variable{exposure: "any"}
	v.spec.Nemesis = "kill"

	var rate rundir.Recurrence
	v.describe(&rate, rundir.Test{}) // The first variation had no exposure, and so no faults.
	require.Equal(t, "kill", rate.Plan.Nemesis)
}

// saveTargetedFailure returns the regression case of a run that fails only with targeted faults.
func saveTargetedFailure(t *testing.T, system sim.System) *Known {
	calm := experiment.Default(subjectOf(system), experiment.Sim)
	calm.Setting, calm.Nemesis, calm.Schedule = "only", "kill", []harness.Episode{}
	calm.Rate, calm.Keys, calm.OpTimeout = 1000, 4, 50*time.Millisecond
	calm.Claims, calm.RecoverWithin, calm.Settle = []checkers.Claim{checkers.Linearizable}, time.Second, time.Second
	calm.SetDuration(time.Second)

	var failing experiment.Spec
	for calm.Seed = 1; failing.Subject == nil; calm.Seed++ {
		require.Less(t, calm.Seed, uint64(20), "no targeted fault has broken the claim")

		s := withTargetedFaults(t.Context(), calm, "copies:1 of 3 written when told")
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		if len(s.Schedule) > 0 && len(out.Broken()) > 0 {
			failing = s
		}
	}

	o := SaveOptions{Claim: checkers.Linearizable}
	o.Time = time.Hour
	saved, err := Save(t.Context(), failing, o)
	require.NoError(t, err)

	dir := t.TempDir()
	_, err = WriteCase(dir, CaseOf(saved.Outcome))
	require.NoError(t, err)
	corpus, err := ReadCorpus(dir)
	require.NoError(t, err)
	return &corpus[0]
}
