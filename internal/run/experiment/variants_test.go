package experiment_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

func TestNamedVariantsHaveToHappen(t *testing.T) {
	for faults, want := range map[string]string{
		"disk,disk:slow:one":     "2 faults that took effect and healed",
		"disk:slow,disk:bitflip": "1 disk:bitflip fault requested, but 0 injected",
	} {
		s := spec("abd", faults, 1)
		for node := range 2 {
			s.Schedule = append(s.Schedule, harness.Episode{For: time.Second, Fault: &nemesis.SlowDisk{Targets: []int{node}, Delay: 20 * time.Millisecond}})
		}
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		require.Contains(t, out.Result(checkers.Tested).Reason, want)
	}
}

// A restart may be over between two operations, and has tested something all the same.
func TestRestartsCount(t *testing.T) {
	for _, faults := range []string{"kill:now:one", "kill:quick:all", "kill:late:all", "kill:loop:majority"} {
		s := spec("abd", faults, 1)
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		tested := out.Result(checkers.Tested)
		require.Equal(t, checkers.Held, tested.Verdict, "%s: %s", faults, tested.Reason)
	}
}
