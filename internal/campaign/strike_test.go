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
)

// Reads that do not write back return values which one replica has. On a quick network, only a strike shows that.
func TestVariationsStrikeTheirOwnExposures(t *testing.T) {
	buggy, fixed := storeSystem(t, "majority-query-tag"), storeSystem(t, "abd")
	known := saveStruckFailure(t, buggy)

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
}

// saveStruckFailure returns the regression case of a run that fails only with a strike.
func saveStruckFailure(t *testing.T, system sim.System) *Known {
	calm := experiment.Default(subjectOf(system), experiment.Sim)
	calm.Setting, calm.Nemesis, calm.Schedule = "only", "kill", []harness.Episode{}
	calm.Rate, calm.Keys, calm.OpTimeout = 1000, 4, 50*time.Millisecond
	calm.Claims, calm.RecoverWithin, calm.Settle = []checkers.Claim{checkers.Linearizable}, time.Second, time.Second
	calm.SetDuration(time.Second)

	var failing experiment.Spec
	for calm.Seed = 1; failing.Subject == nil; calm.Seed++ {
		require.Less(t, calm.Seed, uint64(20), "no strike has broken the claim")

		s := struck(t.Context(), calm, "copies:1 of 3 written when told")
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
