package roles

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
)

// operated is a store with actions, whose nodes are ready 300 ms after they were restarted.
type operated struct {
	stateful
	failing bool
}

func (operated) Actions() []harness.Action {
	return []harness.Action{
		{Name: "compact", Doc: "compact the log"},
		{Name: "promote", Target: "replica"},
		{Name: "resync", Target: "donor", Restarts: true},
	}
}

func (s operated) Act(ctx context.Context, w harness.World, name string, node int) (string, error) {
	if s.failing {
		return "", errors.New("permission denied")
	}
	if name == "resync" && w.Nodes() > 1 { // it restarts node 1, and leaves node 2 down
		if err := errors.Join(w.Kill(ctx, 1, time.Minute), w.Kill(ctx, 2, time.Minute), w.Start(ctx, 1)); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%s\ndone on %d", name, node), w.Sleep(ctx, 100*time.Millisecond)
}

func (operated) Serves(_ context.Context, w *sim.World, at int) error {
	if n, ok := w.Node(at).(*node); !ok || n.host.Now()-n.booted < 300*time.Millisecond {
		return errors.New("starting")
	}
	return nil
}

func details(h *history.History, kind string) (all []string) {
	for _, f := range h.Faults {
		if f.Kind == kind {
			all = append(all, f.Detail)
		}
	}
	return all
}

func TestActions(t *testing.T) {
	for faults, want := range map[string][]string{
		"action:compact:n4@2x":                   {"compact: n4"},
		"action:promote":                         {"promote: n1", "promote: n2"},
		"action:primary:promote":                 {"promote: n0"},
		"kill:n1,action:compact:same@after=kill": {"compact: n1"},
	} {
		s := specOf(operated{}, 5, faults)
		out := requireHeld(t, s)
		require.Subset(t, want, details(out.Run.History, "action"), faults)
		all := out.Run.History.Faults
		require.Contains(t, all[slices.IndexFunc(all, func(f history.Fault) bool { return f.Kind == "action" })].Effect.Evidence, " done on ")
		requireReplays(t, s.Subject, out)
	}
}

func TestAnActionThatRestartsNodesIsAwaited(t *testing.T) {
	run := requireHeld(t, specOf(operated{}, 5, "action:resync@1x")).Run
	require.Equal(t, []string{"resync: n2; donor n2"}, details(run.History, "action"))
	require.Len(t, run.Account.Rejoins, 2)
	for _, j := range run.Account.Rejoins {
		require.Equal(t, run.History.Faults[0].Start, j.From)
		require.Empty(t, j.Error)
	}
}

func TestAFailedActionIsUnverified(t *testing.T) {
	tested := execute(t, specOf(operated{failing: true}, 5, "action:compact")).Result(checkers.Tested)
	require.Equal(t, checkers.Unknown, tested.Verdict)
	require.Contains(t, tested.Reason, "permission denied")
}

func TestUnknownActions(t *testing.T) {
	s := specOf(operated{}, 5, "action:compcat")
	require.ErrorContains(t, s.Validate(), "did you mean compact? Available: compact, promote, resync")
	s = specOf(operated{}, 5, "action:promote:replca")
	require.ErrorContains(t, s.Validate(), "did you mean replica?")
	for _, faults := range []string{"action", "action:compact"} {
		s = specOf(store{}, 5, faults)
		require.ErrorContains(t, s.Validate(), "has no actions")
	}
	require.Contains(t, nemesis.ClusterOf(operated{}, 5).Help(), "action:compact  compact the log")
}

func TestDefaultListsHaveActionsOnlyIfTheSubjectDoes(t *testing.T) {
	without := specOf(store{}, 5, "")
	require.NotContains(t, without.Felt("all"), "action")
	require.Equal(t, "kill", without.Usual("kill,action"))
	for _, nodes := range []int{1, 5} {
		for seed := range uint64(3) {
			s := specOf(operated{}, nodes, "all")
			s.Seed = seed
			s.Adjust(experiment.DropFaults)
			require.NotEmpty(t, details(requireHeld(t, s).Run.History, "action"))
		}
	}
}

func TestHuntsDrawActions(t *testing.T) {
	testsize.Long(t)
	of := subjectOf(operated{}, 5)
	of.Settings[0].Unfelt = "clock,disk,link,power"
	cfg := hunt.Usual(of, experiment.Sim)
	cfg.Base.Setting, cfg.Base.Rate, cfg.Seeds, cfg.Pinned = "plain", 300, 20, []string{"keys", "rate"}
	report, err := hunt.Run(t.Context(), cfg)
	require.NoError(t, err)
	require.Empty(t, report.Total().Failures, report.Text(100))
	require.Contains(t, report.Text(1000), "action")
}

// clustered is a store that cannot recover from a total outage by itself. Restarted nodes then never
// become ready, and node 1 refuses to start. Its value is the state of one run.
type clustered struct {
	store
	world      *sim.World
	lost       bool // all data nodes were down, and nobody has bootstrapped since
	refuseAll  bool // node 1 also refuses to start once the action has run
	failing    bool // the action fails
	needsPeers bool
	acted      int
}

func (s *clustered) Boot(h sim.Host) (sim.Node, error) {
	if s.world != nil && h.ID() < sentinels && s.world.Node(0) == nil && s.world.Node(1) == nil && s.world.Node(2) == nil {
		s.lost = true
	}
	if h.ID() == 1 && (s.lost || s.refuseAll && s.acted > 0) {
		return nil, errors.New("failed to reach the primary view")
	}
	return s.store.Boot(h)
}

func (s *clustered) Serves(_ context.Context, w *sim.World, _ int) error {
	if s.world = w; s.lost {
		return errors.New("no primary view")
	}
	return nil
}

func (s *clustered) Actions() []harness.Action {
	return []harness.Action{{Name: "bootstrap", Target: "replica", AfterOutage: true, NeedsPeers: s.needsPeers}}
}

func (s *clustered) Act(ctx context.Context, w harness.World, _ string, _ int) (string, error) {
	if s.failing {
		return "", errors.New("permission denied")
	}

	s.lost = false
	s.acted++
	return "bootstrapped", w.Sleep(ctx, time.Second)
}

func TestATotalOutageIsFollowedByItsAction(t *testing.T) {
	for faults, outages := range map[string]int{
		"kill:all@2x":  2,
		"power:all@1x": 1,
		"kill:replica:all@1s-3s,kill:primary@2s-4s": 1,
		"kill:all@1s-2s,pause:n0@after=kill":        1,
		"kill:replica:all":                          0,
	} {
		system := &clustered{}
		out := requireHeld(t, specOf(system, 5, faults))
		require.Equal(t, outages, system.acted, faults)
		require.Equal(t, slices.Repeat([]string{"bootstrap: n1, after a total outage"}, outages), append([]string{}, details(out.Run.History, "action")...))
		if outages > 0 {
			require.Contains(t, out.Result(checkers.NoCrash).Reason, "for lack of a cluster")
		}
	}
}

func TestTheActionAfterAnOutageWaitsForAPartitionOnlyIfItNeedsPeers(t *testing.T) {
	for _, needsPeers := range []bool{false, true} {
		run := requireHeld(t, specOf(&clustered{needsPeers: needsPeers}, 5, "partition:n1@500ms-4s,kill:all@1s-2s")).Run
		require.Len(t, run.History.Faults, 3)

		partition, action := run.History.Faults[0], run.History.Faults[2]
		require.Equal(t, "partition", partition.Kind)
		require.Equal(t, "action", action.Kind)
		require.Equal(t, needsPeers, action.Start >= partition.End)

		warnings := strings.Join(run.Account.Warnings, "\n")
		require.Equal(t, !needsPeers, strings.Contains(warnings, "needs-peers: true"), warnings)
	}
}

// If the action waited, the cluster would be down throughout the partition, which would then be untested.
func TestAClusterCanRecoverFromAnOutageIntoAPartition(t *testing.T) {
	s := specOf(&clustered{}, 5, "kill:all@1s-2s,partition:n2@1500ms-5s")
	s.RejectMasked = true
	requireHeld(t, s)
}

// The action has to wait for the kill of the primary, whose healing is planned after that of the replicas.
func TestStepsDoNotProlongATotalOutage(t *testing.T) {
	system := &clustered{}
	out := requireHeld(t, specOf(system, 5, "kill:replica:all@1s-3s@first=serving,kill:primary@2s-4s"))
	require.Equal(t, 1, system.acted)

	for _, f := range out.Run.History.Faults {
		require.Less(t, time.Duration(f.End-f.Start), 5*time.Second, "simulated length of %s", f.Detail)
	}
}

func TestAnExitAfterTheBootstrapIsACrash(t *testing.T) {
	out := execute(t, specOf(&clustered{refuseAll: true}, 5, "kill:all@1x"))
	require.Equal(t, checkers.Broken, out.Result(checkers.NoCrash).Verdict, out.Story())
}

func TestABootstrapIsNotRoutine(t *testing.T) {
	s := specOf(&clustered{}, 5, "action")
	require.ErrorContains(t, s.Validate(), "name one of bootstrap")
	require.False(t, strings.Contains(s.Felt("all"), "action"))
}
