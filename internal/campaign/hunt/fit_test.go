package hunt

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestGivenDurationIsKept(t *testing.T) {
	for pinned, want := range map[string]int{"": 6, "duration": 3} {
		_, runs := serverHunt(t, func(c *Config) {
			if pinned != "" {
				c.Base.SetDuration(1600 * time.Millisecond)
			}
			c.Scenarios, c.Seeds, c.Pinned = "restarts-during-partition", 1, []string{pinned}
		})
		require.Len(t, runs[0].Schedule, want)
	}
}

func TestStepsGiveWayToRestrictedFaults(t *testing.T) {
	for faults, want := range map[string]string{
		"partition,kill":    "^partition:one:part=lead@.*until=30-writes",
		"partition,kill@2s": "^partition,kill@2s$",
	} {
		_, runs := serverHunt(t, func(c *Config) {
			c.Scenarios, c.Seeds, c.Base.Nemesis = "restarts-during-partition", 1, faults
		})
		require.Regexp(t, want, runs[0].Nemesis)
	}
}

func TestEachActionHasItsOwnTimeline(t *testing.T) {
	for faults, want := range map[string][]string{
		"":               {"backup", "backup compact", "compact"},
		"action:compact": {"compact"},
	} {
		_, runs := serverHunt(t, func(c *Config) {
			c.Base.Subject.Settings[0].System = operated{}
			c.Base.Nemesis, c.Scenarios, c.Seeds = faults, "crash-after-action", 40
		})
		drawn := map[string]bool{}
		for _, s := range runs {
			list, err := s.FaultList()
			require.NoError(t, err)
			var names []string
			for _, f := range list {
				if f.Kind == harness.ActionKind {
					names = append(names, f.Variant)
				}
			}
			slices.Sort(names)
			drawn[strings.Join(names, " ")] = true
		}
		require.Equal(t, want, slices.Sorted(maps.Keys(drawn)), "--nemesis %q", faults)
	}
}

func TestStoreWithoutFailoverCanHold(t *testing.T) {
	var r Report
	r.Opening = []Scenario{{Name: "outage"}}
	doubts := func(missedStep string) []string {
		o := observation{ops: 1}
		o.MissedStep = missedStep
		require.Zero(t, o.scenarioRuns().Counted)
		return r.scenarioDoubts(&Tally{Scenarios: map[string]ScenarioRuns{"outage": o.scenarioRuns()}})
	}
	require.Empty(t, doubts("no write was acknowledged"))
	require.NotEmpty(t, doubts(""), "its fault had no effect")
}
