package roles

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
)

// upgradable is a simulated world in which every node but the last has a next version.
type upgradable struct {
	*sim.World
	broken   int // the node whose next version does not start; -1: none
	upgraded []int
}

func (*upgradable) HasVariant(node int, variant string) bool {
	return variant == harness.Upgraded && node < 4
}

func (u *upgradable) StartVariant(ctx context.Context, node int, _ string) error {
	if node == u.broken {
		return errors.New("no such image")
	}
	u.upgraded = append(u.upgraded, node)
	return u.Start(ctx, node)
}

const upgradePhase = 10 * time.Second

func upgradeSchedule(t *testing.T, faults string, seed uint64) []harness.Episode {
	t.Helper()
	specs, err := nemesis.Parse(faults)
	require.NoError(t, err)
	c := nemesis.ClusterOf(operated{}, 5)
	c.Upgradable = []int{0, 1, 2, 3}
	schedule, err := c.Schedule(func(s nemesis.Spec) bool { return sim.Supports(c.System, s.Needs()) == nil }, seed, specs, upgradePhase)
	require.NoError(t, err, "%s, seed %d", faults, seed)
	stored, err := nemesis.Encode(schedule)
	require.NoError(t, err)
	schedule, err = nemesis.Decode(stored)
	require.NoError(t, err)
	return schedule
}

func upgrade(t *testing.T, w *upgradable, schedule []harness.Episode, sampled bool) *trial.Outcome {
	t.Helper()
	load := gen.Rate(200, gen.Mix(gen.Weight(1, gen.Repeat(gen.Op{F: history.Read})), gen.Weight(1, gen.Unique(gen.Repeat(gen.Op{F: history.Write})))))
	test := harness.Test{Name: "upgrade", System: operated{}, Workload: harness.Workload{Keys: []string{"x"}, Generator: load}, Faults: schedule,
		Clients: 6, OpTimeout: 200 * time.Millisecond, Before: time.Second, During: upgradePhase, Recovery: 2 * time.Second, StartTimeout: 3 * time.Second, Settle: time.Second}
	o := trial.Options{Claims: []checkers.Claim{checkers.Linearizable}, Start: func(context.Context) (_ harness.World, err error) {
		w.World, err = sim.New(sim.Config{System: operated{}, Nodes: 5})
		return w, err
	}}
	o.Judge.Tested.Sampled = sampled
	out, err := trial.Run(t.Context(), test, o)
	require.NoError(t, err)
	return out
}

func TestARollingUpgrade(t *testing.T) {
	for _, faults := range []string{"upgrade", "upgrade@1s-2s", "upgrade,partition,kill:all", "pause,upgrade,action"} {
		w := &upgradable{broken: -1}
		out := upgrade(t, w, upgradeSchedule(t, faults, 1), false)
		require.Equal(t, checkers.Held, out.Verdict, out.Story())
		require.ElementsMatch(t, []int{0, 1, 2, 3}, w.upgraded)
		ready := int64(0) // of the previous node
		for _, f := range out.Run.History.Faults {
			if f.Kind == "upgrade" {
				require.GreaterOrEqual(t, f.Start, ready, faults)
				rejoins := out.Run.Account.Rejoins
				ready = rejoins[slices.IndexFunc(rejoins, func(j harness.Rejoin) bool { return j.Fault == f.ID })].To
				require.NotEqual(t, history.Never, ready)
			}
		}
	}
}

func TestEveryScheduleUpgradesEveryNode(t *testing.T) {
	for seed := range uint64(30) {
		var nodes []int
		for _, e := range upgradeSchedule(t, "all,upgrade", seed) {
			if e.Fault.Kind() == "upgrade" {
				nodes = append(nodes, e.Fault.Nodes()...)
			}
		}
		require.ElementsMatch(t, []int{0, 1, 2, 3}, nodes)
	}
}

func TestAPartialUpgradeIsNotTested(t *testing.T) {
	schedule := upgradeSchedule(t, "upgrade", 1)
	tested := upgrade(t, &upgradable{broken: schedule[3].Fault.Nodes()[0]}, schedule, false).Result(checkers.Tested)
	require.Equal(t, checkers.Unknown, tested.Verdict)
	require.Contains(t, tested.Reason, "no such image")

	tested = upgrade(t, &upgradable{broken: -1}, upgradeSchedule(t, "upgrade", 1)[:3], true).Result(checkers.Tested)
	require.Equal(t, checkers.Unknown, tested.Verdict)
	require.Contains(t, tested.Reason, "the upgrade did not reach")
	require.Equal(t, []string{"upgrade"}, tested.Unverified)
}

// versioned runs in containers. Nodes 1 and 2 have a next version.
type versioned struct {
	docker.System
}

func (versioned) Name() string { return "versioned" }

func (versioned) Container(node int, _ []docker.Peer) (c docker.Container) {
	if node == 1 || node == 2 {
		c.Variants = map[string]docker.Variant{harness.Upgraded: {}}
	}
	return c
}

func TestTheContainersDefineWhichNodesAreUpgraded(t *testing.T) {
	s := specOf(versioned{}, 5, "upgrade")
	s.World = experiment.Local
	run, err := s.Resolve()
	require.NoError(t, err)
	var steps []string
	for _, e := range run.Schedule() {
		steps = append(steps, e.Fault.String())
	}
	require.ElementsMatch(t, []string{"n1", "n2"}, steps)
}

func TestAnUpgradeNeedsANextVersion(t *testing.T) {
	s := specOf(store{}, 5, "upgrade")
	require.ErrorContains(t, s.Validate(), "defines no upgrade")
	require.Equal(t, "kill", s.Felt("kill,upgrade"))
}
