package explain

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
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// stored saves a short run of the reference store in the world sim, and loads it.
func stored(t *testing.T, setting, faults string, forks ...harness.Fork) (*results.Run, experiment.Spec) {
	s := experiment.Default(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate, s.Keys, s.Forks = setting, faults, 1, 200, 2, forks
	s.SetDuration(4 * time.Second)
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	dir.NoSync = true
	_, err = experiment.Execute(t.Context(), s, experiment.Options{Dir: dir})
	require.NoError(t, err)
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	s, err = experiment.FromRecord(run.Test, []*subject.Subject{s.Subject})
	require.NoError(t, err)
	return run, s
}

func TestWindowHasTheFaultThatAlwaysTriggersTheBug(t *testing.T) {
	run, spec := stored(t, "majority-lww", "clock", harness.Fork{At: 100 * ms, Seed: 5}, harness.Fork{At: 900 * ms, Seed: 6})
	e, err := Run(t.Context(), run, spec, Options{Claim: checkers.Linearizable, Runs: 40, Jobs: 1})
	require.NoError(t, err)
	require.Equal(t, 40, e.Runs)
	require.Less(t, e.Horizon, 2*time.Second)
	require.Positive(t, e.Horizon)
	require.Nil(t, e.Ranking)
	w, start := e.Window, time.Duration(run.History.Faults[0].Start)
	require.NotNil(t, w)
	require.True(t, w.From <= start && start < w.To && w.To-w.From < 200*ms, "%v is not in %v–%v", start, w.From, w.To)
	require.Contains(t, w.Events[0].Text, "clock #0")

	parallel, err := Run(t.Context(), run, spec, Options{Claim: checkers.Linearizable, Runs: 40, Jobs: 3})
	require.NoError(t, err)
	require.Equal(t, e, parallel)

	require.NoError(t, Save(run, e))
	loaded, err := results.Load(run.Path)
	require.NoError(t, err)
	require.Equal(t, e, loaded.Explanation)
	page, err := os.ReadFile(filepath.Join(run.Path, rundir.PageFile))
	require.NoError(t, err)
	require.Contains(t, string(page), "When the failure was decided")

	e.Curve[0].Low = 7
	require.NoError(t, rundir.WriteJSON(filepath.Join(run.Path, rundir.ExplanationFile), e))
	_, err = results.Load(run.Path)
	require.ErrorContains(t, err, "a chance is out of range")
}

func TestConvergenceNeedsWholeRuns(t *testing.T) {
	run, spec := stored(t, "read-repair-only", "partition")
	e, err := Run(t.Context(), run, spec, Options{Claim: checkers.Converges, Runs: 30})
	require.NoError(t, err)
	require.Zero(t, e.Horizon)
	require.NotNil(t, e.Window)
	require.Greater(t, int64(e.Window.To), run.History.Faults[1].Start, "later writes repair what the first partition does")
}

func TestMessagesOfAWindow(t *testing.T) {
	run, spec := stored(t, "read-repair-only", "partition")
	broken := results.Broken(run)[0]
	x := &explainer{run: run, spec: spec, broken: broken}
	_, err := x.repeat(t.Context(), spec)
	require.NoError(t, err)
	start := time.Duration(run.History.Faults[0].Start)
	w := &rundir.Rise{From: start + ms, To: start + 100*ms}
	x.describeWindow(t.Context(), w)
	require.Empty(t, w.Notes)
	require.Len(t, w.Active, 1)
	require.Equal(t, "drop", w.Messages[0].Kind, "no message was dropped before")
	for _, m := range w.Messages {
		require.True(t, w.From <= m.At && m.At <= w.To, "%+v", m)
	}
}

func TestInterruptionKeepsTheResultSoFar(t *testing.T) {
	run, spec := stored(t, "majority-lww", "clock")
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	e, err := Run(ctx, run, spec, Options{Claim: checkers.Linearizable, Time: time.Hour, Jobs: 1, Progress: func(p Progress) {
		if p.Runs == 3 {
			interrupt()
		}
	}})
	require.NoError(t, err)
	require.True(t, e.Interrupted)
	require.Equal(t, 3, e.Runs)
	require.Nil(t, e.Window)
	require.True(t, strings.HasPrefix(results.ExplanationStory(e), "The continuations do not show"))
}

func TestAnotherHistoryIsRejected(t *testing.T) {
	run, spec := stored(t, "majority-lww", "clock")
	spec.Seed++
	_, err := Run(t.Context(), run, spec, Options{Claim: checkers.Linearizable, Runs: 5})
	require.ErrorIs(t, err, ErrChanged)
}
