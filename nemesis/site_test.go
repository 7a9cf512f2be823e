package nemesis

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestEntriesAtSites(t *testing.T) {
	for entry, canonical := range map[string]string{
		"kill:all:rare":               "kill:rare:all",
		"power:rare:torn":             "power:torn:rare",
		"kill:site=after-sync/*:50ms": "kill:site=after-sync/*:50ms",
		"power:n1:rare:within=0s":     "power:rare:n1:within=0s",
	} {
		specs, err := Parse(entry)
		require.NoError(t, err)
		require.Equal(t, canonical, specs[0].String())
		require.Equal(t, harness.CanAimAtSites, specs[0].Needs())
		require.True(t, specs[0].Traits().Any(harness.AtSite))
	}
	for entry, why := range map[string]string{
		"kill:50ms":                         "needs a variant",
		"kill:again=after-create/*":         "add rare or site=",
		"power:within=1s":                   "add rare or site=",
		"kill:site=rename":                  "matches no site",
		"kill:stop:rare":                    "rare",
		"power:rare@boot":                   "remove rare",
		"pause:failpoint:site=after-sync/*": "matches no failpoint",
	} {
		_, err := Parse(entry)
		require.ErrorContains(t, err, why, entry)
	}
}

// compacting is a system with one action.
type compacting struct{ harness.Operable }

func (compacting) Actions() []harness.Action { return []harness.Action{{Name: "compact"}} }

func TestWindowsCoverThePhase(t *testing.T) {
	const phase = 12 * time.Second
	for _, list := range []string{"power:rare", "kill:rare@2s,survivable", "power:torn:rare,partition,action:compact@2s,pause:failpoint"} {
		specs, err := Parse(list)
		require.NoError(t, err)
		specs, err = Surviving(specs, new(1))
		require.NoError(t, err)
		for seed := range uint64(10) {
			episodes, err := Cluster{Nodes: 3, System: compacting{}}.Schedule(func(Spec) bool { return true }, seed, specs, phase)
			require.NoError(t, err, list)
			stored, err := Encode(episodes)
			require.NoError(t, err)
			episodes, err = Decode(stored)
			require.NoError(t, err)
			var end time.Duration
			for _, e := range episodes {
				if isSiteCrash(e.Fault) {
					require.Equal(t, end, e.At, list)
					require.Equal(t, []int{0, 1, 2}, e.Fault.Nodes())
					end += e.For
				}
			}
			require.Equal(t, phase, end, list)
			for _, s := range specs {
				require.True(t, slices.ContainsFunc(episodes, func(e harness.Episode) bool { return SpecOf(e.Fault) == s.Told() }), s)
			}
		}
	}
}

func TestDelayChoosesAQuarter(t *testing.T) {
	const sites, passes = 400, 100
	d, enabled, sleeps := Delay{Choice: 1, sites: map[string]*delayedSite{}}, map[int]bool{}, 0
	for i := range sites * passes {
		if sleep := d.choose(fmt.Sprint("failpoint/", i%sites)); sleep > 0 {
			require.True(t, time.Millisecond <= sleep && sleep <= time.Second, sleep)
			enabled[i%sites] = true
			sleeps++
		}
	}
	require.InDelta(t, sites/4, len(enabled), sites/16)
	require.InDelta(t, passes/4, sleeps/len(enabled), 2)
}
