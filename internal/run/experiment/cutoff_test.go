package experiment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

func TestCutoffChangesNothingBeforeIt(t *testing.T) {
	s := spec("abd", "kill,partition", 3)
	s.Rate = 100
	run := func(c harness.Cutoff) *history.History {
		s.Cutoff = c
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		return out.Run.History
	}
	whole := run(harness.Cutoff{})
	require.Greater(t, len(whole.Faults), 2)
	at := whole.Faults[1].Start + 1
	before := func(h *history.History) []history.Op {
		return slices.DeleteFunc(slices.Clone(h.Ops), func(o history.Op) bool { return o.Return >= at })
	}

	quiet := run(harness.Cutoff{Faults: time.Duration(at)})
	require.Equal(t, before(whole), before(quiet))
	require.Len(t, quiet.Faults, 2)
	require.InDelta(t, whole.Faults[1].End, quiet.Faults[1].End, float64(10*time.Millisecond))

	short := run(harness.Cutoff{Load: time.Duration(at)})
	require.Equal(t, before(whole), before(short))
	require.Less(t, short.Ops[len(short.Ops)-1].Call, at)

	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	_, err = experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.ErrorContains(t, err, "cannot be saved")
}
