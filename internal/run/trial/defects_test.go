package trial_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/kv"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/workloads"
)

// defective is a world of which something is told that did not happen.
type defective struct {
	harness.World
	crashes []harness.Crash
	losses  []harness.Loss
}

func (w *defective) Crashes(context.Context) ([]harness.Crash, error) { return w.crashes, nil }

func (w *defective) Losses() []harness.Loss {
	if len(w.losses) > 0 && w.Now() < w.losses[0].At {
		return nil
	}
	return w.losses
}

// inside is a system that knows the world behind a defective one.
type inside struct{ harness.System }

func (s inside) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	return s.System.Open(ctx, w.(*defective).World, node)
}

func (s inside) Inspect(ctx context.Context, w harness.World, node int, keys []string) ([]harness.Replica, error) {
	return s.System.Inspect(ctx, w.(*defective).World, node, keys)
}

// within runs a test that holds in a world that is no more than its own defects.
func within(t *testing.T, w defective) (*trial.Outcome, *results.Run, error) {
	tst, o := test(t, "abd", "kill")
	tst.System = inside{tst.System}
	o.Claims = append(o.Claims, checkers.Recovers)
	start := o.Start
	o.Start = func(ctx context.Context) (harness.World, error) {
		world, err := start(ctx)
		w.World = world
		return &w, err
	}
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	o.Dir = dir
	out, runErr := trial.Run(t.Context(), tst, o)
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	return out, run, runErr
}

// A node that ends by itself is a state of the system: the run goes on, and says so.
func TestCrashesAreJudged(t *testing.T) {
	out, run, err := within(t, defective{crashes: []harness.Crash{{Node: 1, At: int64(2 * time.Second), How: "exited with status 2", Log: "panic: no more room\n"}}})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Result(checkers.Linearizable).Verdict)
	r := out.Result(checkers.NoCrash)
	require.Equal(t, checkers.Broken, r.Verdict)
	require.Contains(t, r.Reason, "node 1 exited with status 2")
	require.Contains(t, r.Reason, "panic: no more room")
	require.Contains(t, strings.Join(strings.Fields(out.Story()), " "), "panic: no more room")
	require.Equal(t, results.ExitBroken, results.ExitStatus(out.Verdict, err))
	require.Equal(t, out.Run.Account, run.Account, "the directory knows of it")
}

// A run ends when its world is lost, and accuses nobody of that.
func TestLostWorldEndsTheRun(t *testing.T) {
	out, run, err := within(t, defective{losses: []harness.Loss{{At: int64(4500 * time.Millisecond), What: "the reaper removed the cluster", Fatal: true}}})
	require.ErrorIs(t, err, harness.ErrWorldLost)
	require.Less(t, out.Run.History.End(), int64(5*time.Second))
	require.Equal(t, results.ExitFailed, results.ExitStatus(out.Verdict, err))
	require.Contains(t, out.Result(checkers.Tested).Reason, "the reaper removed the cluster")
	require.Equal(t, checkers.Unknown, out.Result(checkers.Recovers).Verdict)
	require.Contains(t, run.Verdicts.Error, "the world was lost: the reaper removed the cluster")
	require.True(t, run.Account.Losses[0].Fatal)
}

// What an agent did that died is in doubt, but the run can go on.
func TestLostAgentIsTold(t *testing.T) {
	out, _, err := within(t, defective{losses: []harness.Loss{{At: int64(2 * time.Second), What: "the host agent ended"}}})
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "the host agent ended")
}

// undone is a fault that somebody else ends half-way.
type undone struct{ harness.Fault }

func (undone) ProveInForce(context.Context, harness.World) (string, error) {
	return "", errors.New("the process runs again")
}

func TestFaultUndoneHalfWay(t *testing.T) {
	tst, o := test(t, "abd", "kill")
	for i := range tst.Faults {
		tst.Faults[i].Fault = undone{tst.Faults[i].Fault}
	}
	out, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Contains(t, out.Result(checkers.Tested).Reason, "the process runs again")
	require.Contains(t, out.Story(), "NOT VERIFIED TO STAY ACTIVE")
}

// closed is a store whose replicas cannot be looked at, and forgetful one that has
// lost everything by the time at which nobody writes any more.
type closed struct {
	harness.System
	forgets func(op *history.Op, w harness.World) bool
}

func (closed) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func (s closed) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := s.System.Open(ctx, w, node)
	return forgetful{c, s, w}, err
}

type forgetful struct {
	harness.Client
	s closed
	w harness.World
}

func (c forgetful) Invoke(ctx context.Context, key string, op *history.Op) error {
	err := c.Client.Invoke(ctx, key, op)
	if err == nil && op.F == history.Read && c.s.forgets != nil && c.s.forgets(op, c.w) {
		op.Out = history.Nil
	}
	return err
}

// Without Inspect clients read every key at the end: nobody has to ask for it.
func TestLostWritesWithoutInspect(t *testing.T) {
	run := func(forgets func(*history.Op, harness.World) bool) (checkers.Result, string) {
		tst, o := test(t, "abd", "kill")
		tst.System, tst.Workload = closed{tst.System, forgets}, withWriteOnceKeys()
		dir, err := results.Create(t.TempDir(), "run")
		require.NoError(t, err)
		o.Dir = dir
		out, err := trial.Run(t.Context(), tst, o)
		require.NoError(t, err)
		return out.Result(checkers.NoLostWrites), dir.Path()
	}
	r, _ := run(nil)
	require.Equal(t, checkers.Held, r.Verdict, r.Reason)
	require.Contains(t, r.Reason, "none is missing from the final reads")

	var start int64
	r, path := run(func(_ *history.Op, w harness.World) bool {
		if start == 0 {
			start = w.Now()
		}
		return w.Now()-start > int64(5050*time.Millisecond)
	})
	require.Equal(t, checkers.Broken, r.Verdict, r.Reason)

	// The directory is judged the same, also without the account that older ones lack.
	for range 2 {
		kept, err := results.Load(path)
		require.NoError(t, err)
		again := checkers.Check(kept.Input(), []checkers.Claim{checkers.NoLostWrites}, checkers.Budget{}, checkers.JudgeOptions{})
		require.Equal(t, r.Reason, again[0].Reason)
		_ = os.Remove(filepath.Join(path, "account.json"))
	}
}

// Nobody can say whether replicas agree that cannot be read, and a run of which that was to be
// judged has not held, also if nobody had named the claim.
func TestConvergenceWithoutInspect(t *testing.T) {
	tst, o := test(t, "abd", "kill")
	tst.System = closed{tst.System, nil}
	o.Claims, o.Unasked = append(o.Claims, checkers.Converges), true
	out, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Equal(t, "no replica was read", out.Result(checkers.Converges).Reason)
}

// misdirected is a system whose nodes reject local reads.
type misdirected struct{ harness.System }

func (misdirected) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.New("421 Misdirected Request")
}

func TestUnknownConvergenceQuotesTheFailedRead(t *testing.T) {
	tst, o := test(t, "abd", "kill")
	tst.System = misdirected{tst.System}
	o.Claims = append(o.Claims, checkers.Converges)
	out, err := trial.Run(t.Context(), tst, o)
	require.NoError(t, err)
	require.Equal(t, checkers.Unknown, out.Verdict)
	require.Equal(t, "no replica was read: inspect node 0: 421 Misdirected Request", out.Result(checkers.Converges).Reason)
}

// What was broken when a run is interrupted stays broken; nothing has held.
func TestInterruptedAfterAViolation(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	tst, o := test(t, "majority-lww", "clock")
	o.Progress = func(s harness.Snapshot) {
		if s.Phase == history.PhaseRecovery {
			interrupt()
		}
	}
	out, err := trial.Run(ctx, tst, o)
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, checkers.Broken, out.Verdict)
	require.Equal(t, checkers.Unknown, out.Result(checkers.Tested).Verdict)
}

// rotten is a store without checksums, on a disk that turns bits.
type rotten struct{ harness.System }

func (s rotten) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := s.System.Open(ctx, w, node)
	if err != nil {
		return nil, err
	}
	return &flipping{Client: c, KV: c.(workloads.KV)}, nil
}

type flipping struct {
	harness.Client
	workloads.KV
	reads int
}

func (c *flipping) flips() bool {
	c.reads++
	return c.reads%20 == 0
}

func (c *flipping) Invoke(ctx context.Context, key string, op *history.Op) error {
	err := c.Client.Invoke(ctx, key, op)
	if err == nil && op.F == history.Read && c.flips() {
		_, err = kv.DecodeNumber("1p3")
		return harness.Definite(err)
	}
	return err
}

func (c *flipping) Get(ctx context.Context, key string) (string, error) {
	text, err := c.KV.Get(ctx, key)
	if text != "" && c.flips() {
		text = "{" + text[1:]
	}
	return text, err
}

// Who reads what no client can have written was answered, and wrongly.
func TestGarbageIsNoFailure(t *testing.T) {
	few := workloads.RegisterOptions{Keys: 4, Rate: 300}
	for _, w := range []workloads.Layered{{Workload: workloads.Register(few)}, workloads.Set(workloads.CollectionOptions{RegisterOptions: few})} {
		t.Run(w.Name, func(t *testing.T) {
			tst, o := test(t, "caspaxos", "")
			tst.System, tst.Workload = w.Over(rotten{tst.System}), w.Workload
			o.Claims = []checkers.Claim{checkers.Linearizable, checkers.NoPhantoms}
			out, err := trial.Run(t.Context(), tst, o)
			require.NoError(t, err)
			for _, c := range o.Claims {
				r := out.Result(c)
				require.Equal(t, checkers.Broken, r.Verdict, r.Reason)
			}
			require.Contains(t, out.Story(), "no client wrote what was read")
		})
	}
}
