package experiment_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/subject"
)

func executed(t *testing.T, s experiment.Spec) *trial.Outcome {
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	return out
}

// led is a store whose nodes name the leader that a test wants.
type led struct {
	sim.System
	says func(now time.Duration, node int) int
}

func (l led) Leader(_ context.Context, w harness.World, node int) (int, error) {
	return l.says(time.Duration(w.Now()), node), nil
}

func ledSpec(t *testing.T, setting, faults string, says func(now time.Duration, node int) int) experiment.Spec {
	s := spec(setting, faults, 1)
	d, err := s.Deployed()
	require.NoError(t, err)
	s.Subject = &subject.Subject{Name: "led", Settings: []subject.Setting{{Name: setting, System: led{d.System.(sim.System), says}}}}
	return s
}

func TestLeaderIsFoundWhenTheFaultStrikes(t *testing.T) {
	s := ledSpec(t, "abd", "kill:leader@100ms-700ms,pause:same@after=kill,pause:leader@2s-2400ms", func(now time.Duration, node int) int {
		switch {
		case node == 0:
			return 0 // deposed, and never learns it
		case now < time.Second:
			return 2
		}
		return 1
	})
	out := executed(t, s)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	var struck []int
	for _, f := range out.Run.History.Faults {
		struck = append(struck, f.Nodes...)
	}
	require.Equal(t, []int{2, 2, 1}, struck)

	stored, err := experiment.FromRecord(out.Record(), []*subject.Subject{s.Subject})
	require.NoError(t, err)
	require.Equal(t, out.Hash, executed(t, stored).Hash)
}

// slowlyLed takes two seconds to name its leader.
type slowlyLed struct{ sim.System }

func (slowlyLed) Leader(ctx context.Context, w harness.World, _ int) (int, error) {
	return 1, w.Sleep(ctx, 2*time.Second)
}

func TestALeaderThatIsNamedSlowlyIsFound(t *testing.T) {
	s := ledSpec(t, "abd", "kill:leader@1x", nil)
	set := &s.Subject.Settings[0]
	set.System, s.During = slowlyLed{set.System.(led).System}, 20*time.Second
	faults := executed(t, s).Run.History.Faults
	require.Len(t, faults, 1)
	require.Equal(t, []int{1}, faults[0].Nodes)
}

func TestWithoutALeaderNothingWasTested(t *testing.T) {
	out := executed(t, ledSpec(t, "abd", "kill:leader@1x", func(_ time.Duration, node int) int { return node }))
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "the nodes agreed on none [n0: leader n0; n1: leader n1;")

	leaderless := spec("abd", "kill:leader", 1)
	require.ErrorContains(t, leaderless.Validate(), "does not report its leader")
	silent := ledSpec(t, "abd", "kill,survivable", nil)
	require.ErrorContains(t, silent.Validate(), "does not declare how many faulty nodes it survives")
}

func TestAimedFaultsAreShrunk(t *testing.T) {
	testsize.Long(t)
	s := ledSpec(t, "abd-nofsync", "pause:leader,kill:all@after=pause,faulty=3", func(time.Duration, int) int { return 1 })
	s.Rate = 100
	small, err := experiment.Shrink(t.Context(), s, checkers.Linearizable, experiment.ShrinkOptions{Time: time.Hour})
	require.NoError(t, err)
	require.Equal(t, 1, small.Faults)
	require.Equal(t, "kill:all,faulty=3", small.Spec.Nemesis)
}

func TestVerdictKnowsWhatWasSurvivable(t *testing.T) {
	for list, want := range map[string]string{
		"partition,kill,survivable": "Up to 1 node was faulty at once, no more than this setting tolerates (1).",
		"kill:one,pause:one,beyond": "Up to 2 nodes were faulty at once, more than this setting tolerates (1).",
	} {
		dir, err := results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		_, err = experiment.Execute(t.Context(), spec("abd", list, 1), experiment.Options{Dir: dir})
		require.NoError(t, err)
		run, err := results.Load(dir.Path())
		require.NoError(t, err)
		require.Equal(t, []string{want}, results.SeverityStory(run))
		beyond := strings.HasSuffix(list, "beyond")
		require.Equal(t, beyond, strings.Contains(results.Story(run), want))
		page, err := os.ReadFile(filepath.Join(dir.Path(), rundir.PageFile))
		require.NoError(t, err)
		require.Equal(t, beyond, strings.Contains(string(page), want))
	}

	mild := spec("abd", "kill,beyond", 1)
	mild.Schedule = []harness.Episode{{For: time.Second, Fault: &nemesis.Kill{Targets: []int{1}}}}
	out := executed(t, mild)
	require.Equal(t, &results.Severity{Survivable: true, Faulty: []int{1}}, out.Severity())
	require.Equal(t, checkers.Unknown, out.Verdict)
}

// slowToHeal takes a second longer than was planned.
type slowToHeal struct{ *nemesis.Pause }

func (s slowToHeal) Heal(ctx context.Context, w harness.World) error {
	if err := w.Sleep(ctx, time.Second); err != nil {
		return err
	}
	return s.Pause.Heal(ctx, w)
}

// A slow healing holds up what has to wait for it, and no other healing.
func TestSlowHealing(t *testing.T) {
	const ms = time.Millisecond
	for _, waits := range []bool{false, true} {
		s := spec("abd", "pause,kill", 1)
		s.Schedule = []harness.Episode{
			{For: 300 * ms, Fault: slowToHeal{&nemesis.Pause{Targets: []int{0}}}},
			{At: 400 * ms, For: 300 * ms, Fault: &nemesis.Kill{Targets: []int{1}}, Waits: waits},
		}
		out := executed(t, s)
		require.Equal(t, waits, out.Severity().Survivable)
		faults := out.Run.History.Faults
		require.Equal(t, !waits, faults[1].End < faults[0].End)
	}
}

func TestEntriesAreProvedApart(t *testing.T) {
	s := spec("abd", "disk:slow:one@0s-400ms,disk:slow:one@1s-1400ms,disk:slow:files=none@2s-2400ms", 1)
	out := executed(t, s)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "in none")
	stored, err := experiment.FromRecord(out.Record(), []*subject.Subject{s.Subject})
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, executed(t, stored).Verdict)
}

func TestLieHasToMeetALossOfPower(t *testing.T) {
	for outage, want := range map[string]checkers.Verdict{"500ms-800ms": checkers.Held, "2s-2300ms": checkers.Unknown} {
		r := executed(t, spec("abd", "disk:lying:one@0s-1s,power:all@"+outage, 1)).Result(checkers.Tested)
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

func TestLeaderNamesItself(t *testing.T) {
	resigned := func(_ time.Duration, node int) int { return []int{-1, 0, 0}[node] }
	require.Empty(t, executed(t, ledSpec(t, "abd", "kill:leader@1x", resigned)).Run.History.Faults)
}

func TestUnprovedLossOfPowerTakesNodesDown(t *testing.T) {
	s := spec("abd", "power:names:all@1x", 1)
	out := executed(t, s)
	require.False(t, out.Run.History.Faults[0].Effect.OK)
	require.Equal(t, &results.Severity{Faulty: []int{0, 1, 2}}, out.Severity())
}
