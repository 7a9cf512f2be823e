package trial

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestAgreementFromSamples(t *testing.T) {
	type samples = []harness.Sample
	during := harness.Sample{At: 50, Differ: 9, Since: 20}
	agreed := func(a rundir.Agreement) *rundir.Agreement {
		a.Fault = "partition"
		a.MostKeys = 9
		a.Agreed = a.KeysLeft == 0
		return &a
	}

	// The partition heals at 100, and the clients stop at 200.
	for name, c := range map[string]struct {
		samples samples
		want    *rundir.Agreement
	}{
		"repaired": {
			samples{during, {At: 110, Differ: 4, Since: 20}, {At: 130}},
			agreed(rundir.Agreement{After: 30, Resolution: 20}),
		},
		"only a later write differs": {
			samples{during, {At: 110, Differ: 4, Since: 20}, {At: 130, Differ: 1, Since: 130}, {At: 210}},
			agreed(rundir.Agreement{After: 30, Resolution: 20}),
		},
		"a node is not read at first": {
			samples{during, {At: 110, Unread: 1}, {At: 130}},
			agreed(rundir.Agreement{After: 30, Resolution: 30}),
		},
		"reading is slow": {
			samples{during, {At: 120, Differ: 4, Since: 20, Took: 15}, {At: 130}},
			agreed(rundir.Agreement{After: 30, Resolution: 25}),
		},
		"never repaired": {
			samples{during, {At: 110, Differ: 4, Since: 20}, {At: 900, Differ: 2, Since: 20}},
			agreed(rundir.Agreement{After: 800, KeysLeft: 2}),
		},
		"compared only at the end": {samples{{At: 210}}, nil},
		"a node is never read":     {samples{during, {At: 210, Unread: 1}}, nil},
	} {
		h := &history.History{
			Ops:    []history.Op{{F: history.Read, Call: 190, Return: 200}},
			Faults: []history.Fault{{Kind: "partition", Start: 10, End: 100}, {Kind: "kill", Start: 30, End: 40}},
		}
		require.Equal(t, c.want, agreementOf(&harness.Result{History: h, Samples: c.samples}), name)
	}
}
