package nemesis_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
)

type withLeader struct{ harness.System }

func (withLeader) Leader(context.Context, harness.World, int) (int, error) { return 0, nil }

func TestSchedulesFitFailovers(t *testing.T) {
	const phase = 20 * time.Second
	for list, want := range map[string]struct{ opens, waits, scales bool }{
		"partition":                      {true, true, true},
		"all,faulty=1":                   {true, true, true},
		"kill:one,kill:all":              {true, true, true},
		"partition:one:leader":           {waits: true},
		"pause:leader@3x":                {waits: true},
		"kill:leader,partition":          {waits: true, scales: true},
		"kill:leader,partition@1s-2s":    {waits: true},
		"partition:bridge:leader":        {scales: true},
		"kill:n1":                        {scales: true},
		"kill:leader@2s":                 {},
		"kill:leader@1s-2s,partition":    {},
		"kill:quick:leader,clock:leader": {},
		"partition:clients:leader":       {},
		"kill:all":                       {},
	} {
		specs, err := nemesis.Parse(list)
		require.NoError(t, err)
		for seed := range uint64(5) {
			draw := func(system harness.System, fit bool) []harness.Episode {
				c := nemesis.Cluster{System: system, Nodes: 3, FitFailover: fit}
				episodes, err := c.Schedule(func(nemesis.Spec) bool { return true }, seed, specs, phase)
				require.NoError(t, err, list)
				stored, err := nemesis.Encode(episodes)
				require.NoError(t, err)
				episodes, err = nemesis.Decode(stored)
				require.NoError(t, err)
				return episodes
			}
			plain, fitted := draw(withLeader{}, false), draw(withLeader{}, true)
			require.False(t, slices.ContainsFunc(plain, harness.Episode.Extensible), list)
			require.Equal(t, plain, draw(nil, true), list)

			var waits, scales bool
			for i, e := range fitted {
				waits, scales = waits || e.UntilFailover, scales || e.FailoverFactor > 0
				require.Equal(t, want.opens && i == 0, e.Aim != nil && e.Aim.Optional, list)
				require.LessOrEqual(t, e.At+e.For, phase)
				if e.UntilFailover, e.FailoverFactor = false, 0; !want.opens {
					require.Equal(t, plain[i], e, list)
				} else if i > 0 {
					require.Greater(t, e.At, fitted[0].For, "%s: the opening fault is alone", list)
				}
			}
			require.Equal(t, want.waits, waits, list)
			require.Equal(t, want.scales, scales, list)
		}
	}
}
