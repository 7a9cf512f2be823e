package trial_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

func test(t *testing.T, setting, faults string) (harness.Test, trial.Options) {
	p, err := sut.ProfileByName(setting)
	require.NoError(t, err)
	specs, err := nemesis.Parse(faults)
	require.NoError(t, err)
	system := sut.New(p)
	episodes, err := nemesis.Schedule(1, specs, 3, 3*time.Second)
	require.NoError(t, err)
	return harness.Test{
		Name: "trial", Seed: 1, System: system, Faults: episodes, Clients: 6, OpTimeout: time.Second,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 4, Rate: 300}),
		Before:   time.Second, During: 3 * time.Second, Recovery: time.Second, Settle: time.Second,
	}, trial.Options{
		Start: func(context.Context) (harness.World, error) {
			return sim.New(sim.Config{System: system, Nodes: 3, Seed: 1})
		},
		Claims: []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites},
	}
}

func TestRunJudgesAndKeeps(t *testing.T) {
	for setting, want := range map[string]checkers.Verdict{"abd": checkers.Held, "majority-lww": checkers.Broken} {
		tst, o := test(t, setting, "clock")
		tst.Workload = withWriteOnceKeys()
		dir, err := results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		o.Dir = dir
		out, err := trial.Run(t.Context(), tst, o)
		require.NoError(t, err)
		require.Equal(t, want, out.Verdict)
		require.Equal(t, checkers.Tested, out.Results[0].Claim)
		require.Equal(t, want, out.Result(checkers.Linearizable).Verdict)
		require.Equal(t, checkers.Unknown, out.Result(checkers.Converges).Verdict, "not asked for")

		run, err := results.Load(dir.Path())
		require.NoError(t, err)
		require.Equal(t, "sim", run.Test.World)
		require.Equal(t, 3, run.Test.Nodes)
		require.Equal(t, 4+100, run.Test.Keys)
		require.Equal(t, "clock", run.Test.Plan.Nemesis, "as its faults say, since its caller does not")
		require.Equal(t, out.Hash, run.Verdicts.HistoryHash)
		require.Equal(t, out.Results, run.Verdicts.Results)
		require.Equal(t, want == checkers.Broken, len(run.KeyPages) == 1)
		require.Equal(t, results.Story(run), out.Story())
		episodes, err := nemesis.Decode(run.Test.Schedule)
		require.NoError(t, err)
		require.Len(t, episodes, len(tst.Faults))
	}
}

// A run whose answers are known is not judged again, and has to be the same run.
func TestKnownRun(t *testing.T) {
	tst, o := test(t, "majority-lww", "clock")
	first, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	o.Known, o.Claims = first, nil
	again, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, again.Verdict)
	require.Equal(t, first.Results, again.Results)
	tst.Seed++
	_, err = trial.Run(t.Context(), tst, o)
	require.ErrorContains(t, err, "produced a different history the second time")
}

// A failure may be a refused connection, so it says nothing of a value by itself.
func TestFailedCASIsNoObservation(t *testing.T) {
	_, err := trial.Run(t.Context(), harness.Test{}, trial.Options{
		Start: func(context.Context) (harness.World, error) { return nil, errors.New("it should not start") },
		Judge: checkers.JudgeOptions{Linearizable: checkers.Options{FailedCAS: checkers.ObserveFailedCAS}},
	})
	require.ErrorContains(t, err, "let the client return harness.Mismatch")
}

// A world that does not start fails the run, and the directory says why.
func TestWorldThatDoesNotStart(t *testing.T) {
	tst, o := test(t, "abd", "")
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	o.Dir = dir
	o.Start = func(context.Context) (harness.World, error) { return nil, errors.New("no engine in sight") }
	out, err := trial.Run(t.Context(), tst, o)
	require.Nil(t, out)
	require.ErrorContains(t, err, "no engine in sight")
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	require.Contains(t, run.Verdicts.Error, "no engine in sight")
	require.Equal(t, checkers.Unknown, run.Verdicts.Verdict)

	o.Start = nil
	_, err = trial.Run(t.Context(), tst, o)
	require.ErrorContains(t, err, "Start")
}

// unable is a world that cannot set clocks.
type unable struct{ harness.World }

func (unable) Supports(c harness.Capability) error {
	if c == harness.CanClock {
		return errors.New("the kernel forbids it")
	}
	return nil
}

// What the world cannot do is an error before the first operation, not a run in
// which nothing was tested.
func TestWorldThatCannot(t *testing.T) {
	tst, o := test(t, "abd", "clock")
	start := o.Start
	o.Start = func(ctx context.Context) (harness.World, error) {
		w, err := start(ctx)
		return unable{w}, err
	}
	out, err := trial.Run(t.Context(), tst, o)
	require.Nil(t, out)
	require.ErrorContains(t, err, "does not support the fault clock:jump: the kernel forbids it")
}

// Each log is that of its node: it tells of as many starts as there were kills, and one more.
func TestEachNodeHasItsOwnLog(t *testing.T) {
	tst, o := test(t, "abd", "kill:one")
	var err error
	o.Dir, err = results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	starts := []int{1, 1, 1}
	for _, f := range out.Run.History.Faults {
		for _, node := range f.Nodes {
			starts[node]++
		}
	}
	require.Greater(t, slices.Max(starts), slices.Min(starts), "else the logs are alike")
	for node, n := range starts {
		log, err := os.ReadFile(filepath.Join(o.Dir.Path(), "logs", fmt.Sprintf("node-%d.log", node)))
		require.NoError(t, err)
		require.Equal(t, n, strings.Count(string(log), "boot "), "node %d: %s", node, log)
	}
}

// withWriteOnceKeys returns a load in which a lost write is not always overwritten.
func withWriteOnceKeys() harness.Workload {
	return workloads.Register(workloads.RegisterOptions{Keys: 4, Rate: 300, WriteOnce: workloads.WriteOnce{Share: 0.1, Keys: 100}})
}
