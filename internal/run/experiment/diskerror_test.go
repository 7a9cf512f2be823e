package experiment_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

func TestRestartAfterDiskErrorBesideOtherFaults(t *testing.T) {
	for name, c := range map[string]struct {
		other harness.Fault
		want  [2][]int // the nodes that the healing of each fault restarts
	}{
		"another node is killed": {&nemesis.Kill{Targets: []int{1}}, [2][]int{{0}, nil}},
		"the node is killed":     {&nemesis.Kill{Targets: []int{0}}, [2][]int{nil, nil}},
		"the node is paused":     {&nemesis.Pause{Targets: []int{0}}, [2][]int{nil, {0}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := spec("abd", "disk:eio,"+c.other.Kind(), 1)
			declared := *s.Subject
			declared.Settings = slices.Clone(declared.Settings)
			for i := range declared.Settings {
				declared.Settings[i].RestartAfterDiskError = true
			}
			s.Subject = &declared

			failing := &nemesis.FailingDisk{Targets: []int{0}, Calls: []harness.DiskCall{harness.DiskWrite}}
			s.Schedule = []harness.Episode{
				{Fault: failing, Traits: nemesis.SpecOf(failing).Traits(), For: time.Second},
				{Fault: c.other, Traits: nemesis.SpecOf(c.other).Traits(), At: time.Second / 2, For: time.Second},
			}

			out, err := experiment.Execute(t.Context(), s, experiment.Options{})
			require.NoError(t, err)
			require.Equal(t, checkers.Held, out.Verdict, out.Story())
			for i, f := range out.Run.History.Faults {
				require.True(t, f.InForce.OK && f.Recovery.OK, out.Story())
				require.Equal(t, c.want[i], out.Run.Account.Planned[i].Restarted)
			}
		})
	}
}
