package hunt

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/domain/optionlist"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

func TestEpisodesAreStretchedAndRepeated(t *testing.T) {
	list, err := nemesis.Parse("partition:one:n0@0s-2s,kill:same@2s-3s,link:delay@1s")
	require.NoError(t, err)
	var s experiment.Spec
	s.Rate, s.Burst = 30, 4
	s.SetDuration(8 * time.Second)
	stretch(&s, list, 2, true)
	list = catalogue.Repeat(&s, list, 2)
	require.Equal(t, "partition:one:n0@0s-4s,kill:same@4s-6s,link:delay@2s,partition:one:n0@10s-14s,kill:same@14s-16s",
		nemesis.List(list))
	require.Equal(t, 20*time.Second, s.During)
	require.Equal(t, 15.0, s.Rate)
	require.Equal(t, 8, s.Burst)
}

func TestGivenDurationIsKept(t *testing.T) {
	for pinned, want := range map[string]int{"": 6, "duration": 3} {
		_, runs := serverHunt(t, func(c *Config) {
			c.Base.SetDuration(1600 * time.Millisecond)
			c.Scenarios, c.Seeds, c.Pinned = "restarts-during-outage", 1, []string{pinned}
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
			c.Scenarios, c.Seeds, c.Base.Nemesis = "restarts-during-outage", 1, faults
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

func TestOptionsReachTheirExtremesTogether(t *testing.T) {
	var w swarm
	for _, text := range []string{"n=100,n=9,n=50", "t=1s,t=20ms,t=300ms", "size=1MiB,size=4KiB,size=8KiB"} {
		var entries []optionlist.Entry
		for one := range strings.SplitSeq(text, ",") {
			list, err := optionlist.Parse(one)
			require.NoError(t, err)
			entries = append(entries, list...)
		}
		w.options = append(w.options, entries)
	}
	var c combination
	var s experiment.Spec
	w.addOptions(&c, &s)
	var drawn []string
	for number := range 24 {
		c.inTurn(turn{number: number})
		drawn = append(drawn, s.With)
	}
	require.Subset(t, drawn[:8], []string{"n=9,t=20ms,size=4KiB", ""})
	for _, e := range slices.Concat(w.options...) {
		require.Contains(t, strings.Join(drawn, ","), e.Name+"="+e.Value)
	}
}

func TestFailoverEndsWithTheFirstWriteThatFollowsTheFault(t *testing.T) {
	h := &history.History{
		Faults: []history.Fault{{Start: 10, End: 100, Effect: history.Proof{OK: true}}},
		Ops: []history.Op{
			{Call: 9, Return: 11, F: history.Write, Outcome: history.OK},
			{Call: 12, Return: 13, F: history.Read, Outcome: history.OK},
			{Call: 14, Return: 30, F: history.Write, Outcome: history.Info},
			{Call: 90, Return: 101, F: history.Write, Outcome: history.OK},
		},
	}
	require.Zero(t, failoverIn(h))
	h.Ops = append(h.Ops, history.Op{Call: 40, Return: 45, F: history.Write, Outcome: history.OK})
	require.EqualValues(t, 35, failoverIn(h))
}

func TestStallBoundFollowsTheFailoverUnlessItIsGiven(t *testing.T) {
	h, _ := serverHunt(t, func(c *Config) { c.Seeds = 1 })
	s := h.swarm.calm
	h.swarm.boundStalls(&s)
	require.Equal(t, 10*time.Second, s.RecoverWithin)
	require.Equal(t, harness.DefaultRecoverWithin, s.Settle)
	require.NotContains(t, s.Claimed(), checkers.Recovers)

	s = h.swarm.calm
	s.RecoverWithin = 30 * time.Second
	h.swarm.boundStalls(&s)
	require.Equal(t, 30*time.Second, s.RecoverWithin)
}

func TestStoreWithoutFailoverCanHold(t *testing.T) {
	var r Report
	r.Opening = []Scenario{{Name: "outage"}}
	doubts := func(missedStep string) []string {
		o := observation{ops: 1}
		o.run.MissedStep = missedStep
		require.Zero(t, o.scenarioRuns().Counted)
		return r.scenarioDoubts(&Tally{Scenarios: map[string]ScenarioRuns{"outage": o.scenarioRuns()}})
	}
	require.Empty(t, doubts("no write was acknowledged"))
	require.NotEmpty(t, doubts(""), "its fault had no effect")
}
