package hunt

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// asked returns the hunter of a command line, whose flags are pinned.
func asked(t *testing.T, flags ...string) *hunter {
	c := Usual(sut.Subject(), experiment.Sim)
	c.Base.Setting = "abd"
	for pair := range slices.Chunk(flags, 2) {
		require.NoError(t, catalogue.FlagsOf(&c.Base).Set(pair[0], pair[1]))
		c.Pinned = append(c.Pinned, pair[0])
	}
	return hunterOf(t, c)
}

func hunterOf(t *testing.T, c Config) *hunter {
	h, err := newHunter(c)
	require.NoError(t, err)
	return h
}

// leadTo returns the lead to a strike at a run, in which only the first node has the key 7.
func leadTo(s experiment.Spec, at time.Duration) lead {
	listed, _ := s.FaultList() // the tests' lists are valid
	return lead{parent: &observation{test: Record(s), listed: listed}, exposure: &harness.Exposure{At: int64(at), Holders: []int{0}, Others: []int{1, 2}, Key: "r7"}}
}

// everySort returns drawn runs, each followed by a strike at it if that is possible.
func everySort(t *testing.T, h *hunter) (runs []experiment.Spec) {
	for number := range 80 {
		run := h.planned(t, number)
		if run.Entry.Aimed() { // Package planner tests those.
			continue
		}

		s := run.Spec
		runs = append(runs, s)
		if targeted, err := h.target(leadTo(s, time.Second)); err == nil {
			runs = append(runs, targeted)
		}
	}
	return runs
}

// What is promised of a run is read from its list, so that has to tell all of its faults.
func TestEverySortOfRunKeepsToWhatWasAskedFor(t *testing.T) {
	testsize.Long(t)
	for name, c := range map[string]struct {
		flags []string
		keeps func(experiment.Spec) bool
	}{
		"no damage unless it is named": {nil, func(s experiment.Spec) bool {
			damage := []string{"disk:bitflip", "disk:zero", "disk:lying", "disk:truncate", "disk:rollback", "power:names", "power:torn"}
			return !slices.ContainsFunc(s.Schedule, func(e harness.Episode) bool { return slices.Contains(damage, nemesis.SpecOf(e.Fault).String()) })
		}},
		"faults": {[]string{"nemesis", "pause,clock"}, func(s experiment.Spec) bool {
			return !slices.ContainsFunc(s.Schedule, func(e harness.Episode) bool { return e.Fault.Kind() != "pause" && e.Fault.Kind() != "clock" })
		}},
		"times": {[]string{"nemesis", "partition@0s-300ms,kill@1x"}, func(s experiment.Spec) bool {
			return len(s.Schedule) <= 2 && !slices.ContainsFunc(s.Schedule, func(e harness.Episode) bool { return e.Fault.Kind() == "partition" && e.At > 0 })
		}},
		"duration": {[]string{"duration", "2s", "nemesis", "kill"}, func(s experiment.Spec) bool { return s.Duration() == 2*time.Second }},
		"nodes":    {[]string{"nodes", "3"}, func(s experiment.Spec) bool { return s.Nodes == 3 }},
		"quorums":  {[]string{"r", "2", "nemesis", "kill"}, func(s experiment.Spec) bool { return s.Nodes == 3 }},
		"reread":   {[]string{"reread", "1@1s-2s", "nemesis", "kill"}, func(s experiment.Spec) bool { return s.Reread == "1@1s-2s" }},
		"claims":   {[]string{"claims", "recovers", "nemesis", "kill"}, func(s experiment.Spec) bool { return s.TailDelay == 0 }},
		"freeze":   {[]string{"claims", "progresses", "freeze", "false"}, func(s experiment.Spec) bool { return !s.Freeze }},
		"lengths":  {[]string{"claims", "progresses", "nemesis", "kill@0s-100ms"}, func(s experiment.Spec) bool { return !s.Freeze }},
		"patience": {[]string{"claims", "progresses", "op-timeout", "1s", "nemesis", "kill"}, func(s experiment.Spec) bool { return s.During/2 > 4*s.OpTimeout }},
		"limit":    {[]string{"claims", "progresses", "nemesis", "kill,pause,faulty=1"}, func(s experiment.Spec) bool { return strings.Contains(s.Nemesis, "faulty=1") }},
	} {
		t.Run(name, func(t *testing.T) {
			for _, s := range everySort(t, asked(t, c.flags...)) {
				require.True(t, c.keeps(s), "%+v", s.Plan)
				list, err := nemesis.Parse(s.Nemesis)
				require.NoError(t, err)
				for _, e := range s.Schedule {
					require.True(t, slices.ContainsFunc(list, func(f nemesis.Spec) bool { return f.Kind == e.Fault.Kind() }), "%s is not in the list %q", e.Fault.Kind(), s.Nemesis)
				}
			}
		})
	}
}

// Few runs of the usual hunt can decide progresses. A hunt for it alone does, under each fault.
func TestProgressIsDecidedUnderFaults(t *testing.T) {
	testsize.Long(t)
	for _, c := range []struct {
		faults, unknown string
	}{
		{"kill,pause", ""},
		{"kill:quick", "no run decided progresses under kill:quick"},
	} {
		config := asked(t, "nemesis", c.faults, "claims", "progresses", "rate", "300").Config
		config.Seeds = 40
		why := strings.Join(run(t, config).Doubts(), "; ")
		require.Contains(t, why, c.unknown, "%+v", c)
		require.Equal(t, c.unknown == "", why == "", "%+v: %s", c, why)
	}
}

// Neither runs without faults nor smaller faults may stand in.
func TestProgressIsNotHuntedUnderFaultsThatNobodySurvives(t *testing.T) {
	testsize.Long(t)
	for _, c := range [][2]string{{"abd", "kill:all,kill:one"}, {"read-one-write-all", "kill,pause"}, {"read-one-write-all", ""}} {
		config := asked(t, "setting", c[0], "nemesis", c[1]).Config
		config.Base.Claims = []checkers.Claim{checkers.Progresses}
		_, err := newHunter(config)
		require.ErrorContains(t, err, "tolerate", "%v", c)
	}
}

func TestFaultsStandStillForProgressAlone(t *testing.T) {
	moving := func(s experiment.Spec) bool {
		return !s.Freeze && s.Claims != nil && !strings.Contains(s.Nemesis, "part=")
	}
	both := asked(t, "claims", "progresses,linearizable").specs(t, 20)
	require.True(t, slices.ContainsFunc(both, moving), "the other claim would see survivable faults only")

	alone := asked(t, "claims", "progresses", "freeze", "true", "nemesis", "kill,pause").specs(t, 60)
	require.False(t, slices.ContainsFunc(alone, moving))
	focused := slices.ContainsFunc(alone, func(s experiment.Spec) bool { return s.Nodes == 7 && s.Keys == 1 })
	require.True(t, focused, "no run has nodes race for one key")
}

func TestNoRateIsTooLowToCount(t *testing.T) {
	h := asked(t, "duration", "1s")
	for number := range 60 {
		if run := h.planned(t, number); run.Entry.Random {
			require.GreaterOrEqual(t, run.Spec.Rate*run.Spec.Before.Seconds(), 100.0)
		}
	}
}

// With one peer per round of anti-entropy, the replicas of a larger cluster need more than the usual second.
func TestLargerClustersHaveLongerToConverge(t *testing.T) {
	testsize.Long(t)
	for want, flags := range map[time.Duration][]string{5 * time.Second: nil, time.Second: {"settle", "1s"}} {
		h := asked(t, flags...)
		larger := 0
		for number := range 90 {
			if run := h.planned(t, number); run.Entry.Random && run.Spec.Nodes > 3 {
				larger++
				require.Equal(t, want, run.Spec.WithWaits().Settle)
			}
		}
		require.Positive(t, larger)
	}
}

func TestEveryFaultAndVariationIsDrawn(t *testing.T) {
	testsize.Long(t)
	h := asked(t, "setting", "causal-siblings")
	var drawn []string
	for _, s := range h.specs(t, 1200) {
		list, err := s.FaultList()
		require.NoError(t, err)
		for _, f := range list {
			drawn = append(drawn, f.Told().String())
		}
		drawn = append(drawn, strings.Split(s.With, ",")...)
	}

	require.Subset(t, h.report.Pool, []string{"disk:eio", "disk:full"})
	require.Subset(t, drawn, h.report.Pool)
	require.Subset(t, drawn, append(sut.Subject().VariationNames(), ""))
}

// A scenario that cannot be fitted is left out without a word.
func TestEveryScenarioOfStateMachinesApplies(t *testing.T) {
	testsize.Long(t)
	var applicable []string
	for _, flags := range [][]string{
		nil, {"setting", "caspaxos"}, {"nemesis", "disk:bitflip,partition,link"}, {"claims", "progresses"},
	} {
		for _, x := range asked(t, flags...).plan.Scenarios {
			if x.Unfit == nil {
				applicable = append(applicable, x.Name)
			}
		}
	}

	for _, e := range catalogue.Later(experiment.Sim) {
		require.Contains(t, applicable, e.Name)
	}
}

func TestScenariosKeepToWhatWasAskedFor(t *testing.T) {
	testsize.Long(t)
	const faults = "disk:bitflip,partition:bridge,power@1s"
	h := asked(t, "nemesis", faults, "keys", "7")
	for number := range 200 {
		run := h.planned(t, number)
		require.Equal(t, 7, run.Spec.Keys)
		if !run.Entry.Aimed() {
			require.Subset(t, strings.Split(faults, ","), strings.Split(run.Spec.Nemesis, ","))
		}
	}
}

func TestNoPromiseAboutTimeCountsOnASlowNetwork(t *testing.T) {
	counts := func(h *hunter, c checkers.Claim) bool {
		s := h.plan.Main().Calm
		s.TailDelay = 50 * time.Millisecond
		run, err := s.Resolve()
		require.NoError(t, err)
		return h.plan.Main().Counts(run, c)
	}

	h := asked(t)
	require.False(t, counts(h, checkers.Recovers))
	require.True(t, counts(h, checkers.Linearizable))
	require.True(t, counts(h, checkers.NoCrash))
	require.True(t, counts(asked(t, "tail-delay", "50ms"), checkers.Recovers), "the user has asked for that network")
}

func TestStrikeHasItsTimeAndItsKey(t *testing.T) {
	h := asked(t, "nemesis", "kill")
	calm := h.plan.Main().Calm
	for _, at := range []time.Duration{time.Second, calm.During - time.Millisecond} {
		s, err := h.target(leadTo(calm, at))
		require.NoError(t, err)
		require.NoError(t, s.Validate())
		away := s.Schedule[len(s.Schedule)-1]
		require.Greater(t, away.For, s.OpTimeout, "the holders are back before a read gives up")
		require.Equal(t, workloads.Reread{Key: 7, From: s.Before + away.At, To: s.Before + away.At + away.For}.String(), s.Reread)
	}
}

// A subject may promise something under kill:one that it does not under kill.
func TestStrikeIsInTheListBesideSmallerFaults(t *testing.T) {
	h := asked(t, "nemesis", "kill")
	calm := h.plan.Main().Calm
	parent := calm
	parent.Nemesis = "kill:one@0s-100ms"
	s, err := h.target(leadTo(parent, time.Second))
	require.NoError(t, err)
	require.Equal(t, "kill:one@0s-100ms,kill", s.Nemesis)
}

func TestWhatIsNotedOfARun(t *testing.T) {
	h := asked(t, "duration", "1s", "rate", "250", "claims", "linearizable,recovers")
	s := h.Base
	s.Nemesis, s.TailDelay = "pause,clock", 50*time.Millisecond
	o := h.observe(t.Context(), h.plan.RunOf(s))
	require.Equal(t, []string{"pause", "clock"}, o.faults)
	claims := o.tally(true).Claims
	require.Contains(t, claims, checkers.Linearizable)
	require.NotContains(t, claims, checkers.Recovers, "a run that cannot break a claim counts for its rate")
}

func TestKnownCasesAreOfWhatIsHunted(t *testing.T) {
	testsize.Long(t)
	s := asked(t).Base
	s.Setting, s.Workload, s.Nemesis, s.R, s.W, s.Claims = "caspaxos", "cas-register", "kill", 2, 2, []checkers.Claim{checkers.Recovers}
	kept := Record(s)
	for _, c := range []struct {
		flag, value string
		covers      bool
	}{
		{"nemesis", "kill,pause", true}, {"nemesis", "pause", false},
		{"nemesis", "kill:one", false}, {"nemesis", "kill@1s", false}, {"nemesis", "kill,survivable", false},
		{"workload", "cas-register", true}, {"workload", "counter", false},
		{"claims", "recovers", true}, {"claims", "linearizable", false},
		{"setting", "abd", false},
	} {
		require.Equal(t, c.covers, asked(t, "setting", s.Setting, c.flag, c.value).covers(&kept), "%+v", c)
	}
	kept.Setting, kept.Workload = "abd", "register"
	for _, quorum := range []string{"r", "w"} {
		require.True(t, asked(t, quorum, "2").covers(&kept), quorum)
		require.False(t, asked(t, quorum, "3").covers(&kept), quorum)
	}
}
