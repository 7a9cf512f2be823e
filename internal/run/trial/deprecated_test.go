package trial_test

//lint:file-ignore SA1019 These are the tests of the deprecated names.

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
)

func TestDescribeIsRecorded(t *testing.T) {
	tst, o := test(t, "abd", "partition")
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	o.Dir, o.Describe = dir, results.Test{Nemesis: "partition:one", Profile: "mine", Replay: []string{"again"}}
	o.Describe.Rate = 300
	out, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	for _, got := range []results.Test{out.Record(), run.Test} {
		require.Equal(t, []any{"partition:one", "partition:one", "mine", "mine", 300.0, []string{"again"}, 6},
			[]any{got.Nemesis, got.Plan.Nemesis, got.Profile, got.Setting, got.Rate, got.Replay, got.Clients})
		require.Len(t, got.Cuts, len(tst.Faults))
		require.Equal(t, run.History.Faults[0].Partition.Links, got.Cuts[0].Links)
	}
	require.NotEmpty(t, out.Phases)
	require.Equal(t, run.Verdicts.Phases, out.Phases)
	require.NotEmpty(t, run.History.Faults[0].Sides())
	require.NotEmpty(t, checkers.AvailabilityBySide(run.History))
}

// The field that was assigned last is the one that is stored.
func TestNemesisMirrorsThePlan(t *testing.T) {
	for want, change := range map[string]func(*results.Test){
		"kill":  func(*results.Test) {},
		"pause": func(r *results.Test) { r.Nemesis = "pause" },
		"clock": func(r *results.Test) { r.Plan.Nemesis = "clock" },
		"":      func(r *results.Test) { r.Nemesis = "" },
	} {
		var r, stored results.Test
		require.NoError(t, json.Unmarshal([]byte(`{"nemesis":"kill"}`), &r))
		change(&r)
		data, err := json.Marshal(r)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(data, &stored))
		require.Equal(t, []string{want, want}, []string{stored.Nemesis, stored.Plan.Nemesis})
	}
}
