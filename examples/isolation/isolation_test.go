package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results/experiment"
)

func spec(setting checkers.Claim, workload, nemesis string) experiment.Spec {
	s := experiment.Default(subject, experiment.Sim)
	s.Setting, s.Workload, s.Nemesis, s.Seed = string(setting), workload, nemesis, 1
	s.SetDuration(5 * time.Second)
	return s
}

func TestEverySettingKeepsItsPromises(t *testing.T) {
	testsize.Long(t)
	require.NoError(t, subject.Validate())
	for _, setting := range subject.Names() {
		for _, workload := range []string{"txn-append", "txn-mixed", "txn-bank"} {
			s := spec(checkers.Claim(setting), workload, "partition,power")
			s.Promised = true
			out, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Equal(t, checkers.Held, out.Verdict, out.Story())
		}
	}
}

// Each workload tells two levels apart, without any fault.
func TestWorkloadsShowTheirAnomalies(t *testing.T) {
	for _, c := range []struct {
		workload     string
		weak, strong checkers.Claim
		story        string
	}{
		{"write-skew", checkers.SnapshotIsolation, checkers.Serializable, "G2-item"},
		{"long-fork", checkers.ParallelSnapshotIsolation, checkers.SnapshotIsolation, "G-nonadjacent"},
		{"txn-bank", checkers.MonotonicAtomicView, checkers.SnapshotIsolation, "conserved is broken"},
		{"txn-append", checkers.Serializable, checkers.StrictSerializable, "G-single"},
		{"txn-wr", checkers.Serializable, checkers.StrictSerializable, "strict-serializable is broken"},
	} {
		t.Run(c.workload, func(t *testing.T) {
			s := spec(c.weak, c.workload, "none")
			out, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Equal(t, checkers.Held, out.Verdict, "every promise of the setting holds: %s", out.Story())
			added := s.Informational()
			require.Len(t, added, 1)
			require.Equal(t, checkers.Broken, out.Result(added[0]).Verdict)
			stored, err := experiment.FromRecord(out.Record(), []*assay.Subject{subject})
			require.NoError(t, err)
			require.Equal(t, added, stored.Informational())

			s.Claims = added
			out, err = experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Equal(t, checkers.Broken, out.Verdict, out.Story())
			require.Contains(t, out.Story(), c.story)
			require.NotContains(t, out.Story(), "promises each of these")

			out, err = experiment.Execute(t.Context(), spec(c.strong, c.workload, "none"), experiment.Options{})
			require.NoError(t, err)
			require.Equal(t, checkers.Held, out.Verdict, out.Story())
		})
	}
}

func TestLoadStopsAtAnAnomaly(t *testing.T) {
	judged := func(setting checkers.Claim, want checkers.Verdict) int {
		s := spec(setting, "write-skew", "none")
		s.Claims, s.StopOnViolation = []checkers.Claim{checkers.Serializable}, true
		out, err := experiment.Execute(t.Context(), s, experiment.Options{})
		require.NoError(t, err)
		require.Equal(t, want, out.Verdict, out.Story())
		return out.Results[1].Checked // the first is tested
	}
	require.Less(t, 3*judged(checkers.SnapshotIsolation, checkers.Broken), judged(checkers.Serializable, checkers.Held))
}
