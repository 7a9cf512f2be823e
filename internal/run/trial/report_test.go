package trial_test

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
	"github.com/assay-chaos/assay/workloads"
)

const markup = "<script>alert(1)</script> ``` \x1b[2J"

// leaky is a real-time world and its system. It acknowledges writes and stores none, and puts its
// password in every text.
type leaky struct {
	*harness.RealExecutor
	unusedWorld
	password string
	calls    atomic.Int64
	late     sync.WaitGroup
}

type unusedWorld struct{ harness.World }

func (l *leaky) Name() string                { return "local" }
func (l *leaky) System() harness.System      { return l }
func (l *leaky) Nodes() int                  { return 2 }
func (l *leaky) Spares() int                 { return 0 }
func (l *leaky) Losses() []harness.Loss      { return nil }
func (l *leaky) Close(context.Context) error { l.Stop(); return nil }

func (l *leaky) Crashes(context.Context) ([]harness.Crash, error) {
	return []harness.Crash{{How: "exited with " + l.password, Log: "bye " + l.password}}, nil
}

func (l *leaky) Log(context.Context, int) ([]byte, error) {
	return []byte("started with " + l.password + "\n"), nil
}

func (l *leaky) Version(_ context.Context, _ harness.World, node int) (string, error) {
	version := 1
	if node == 1 && l.calls.Load() > 0 {
		version = 2
	}
	return fmt.Sprintf("LeakyDB v%d\npassword = %s\nmotd = %s", version, l.password, markup), nil
}

func (l *leaky) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func (l *leaky) Open(context.Context, harness.World, int) (harness.Client, error) {
	return leakyClient{l}, nil
}

type leakyClient struct{ *leaky }

func (leakyClient) Close() error { return nil }

func (c leakyClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	harness.Sent(ctx, 1, "SET note = $1 /* "+c.password+" */", []byte(markup+" "+c.password), nil)
	harness.Sent(ctx, 1, strings.ToUpper(op.F.String())+" $1\n  VALUE $2 AT $3", key, op.Arg, op.Call)
	c.late.Go(func() { harness.Sent(ctx, 1, "PING") }) // races with the completion
	if c.calls.Add(1) == 1 {
		return harness.Definite(errors.New(strings.Repeat(".", 295) + " " + c.password)) // where a long error is cut
	}
	return nil
}

func leakyTrial(t *testing.T, password string) (harness.Test, trial.Options) {
	l := &leaky{RealExecutor: harness.NewRealExecutor(), password: password}
	t.Cleanup(func() { l.Stop(); l.late.Wait() })
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	dir.NoSync = true
	return harness.Test{
		Name: "leaky", Seed: 1, System: l, Clients: 1, OpTimeout: time.Minute, Before: time.Hour, Settle: time.Millisecond,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 10_000}),
	}, trial.Options{
		Start:  func(context.Context) (harness.World, error) { return l, nil },
		Claims: []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites}, StopOnViolation: true,
		Judge: checkers.JudgeOptions{Linearizable: checkers.Options{Model: checkers.ModelRegister}},
		Dir:   dir, Secrets: []string{password},
		Record: &results.Test{Name: "leaky", SubjectFile: "assay.yaml", Replay: []string{"assay", "run", "-f", "mine/assay.yaml", "--seed", "1"}},
		Files: map[string][]byte{"assay.yaml": []byte("name: leaky\n"), "conf/start.sh": []byte("#!/bin/sh\n"),
			rundir.ComposedFile: []byte("roles: {composed: {}}\n"), "db/Dockerfile": []byte("FROM leaky\n")},
	}
}

// filesOf returns the content of a run directory by relative name.
func filesOf(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(text)
		return err
	}))
	return files
}

func TestRunDirectoryIsABugReport(t *testing.T) {
	test, o := leakyTrial(t, "hunter2")
	out, err := trial.Run(t.Context(), test, o)
	require.NoError(t, err)
	run, err := results.Load(o.Dir.Path())
	require.NoError(t, err)

	broken := out.Result(checkers.Linearizable)
	require.NotEmpty(t, broken.Minimal)
	for _, i := range broken.Minimal {
		op := run.History.Ops[i]
		require.Equal(t, rundir.Statement{
			Node: 1, Text: strings.ToUpper(op.F.String()) + " $1\n  VALUE $2 AT $3",
			Args: []string{`"` + run.History.Keys[op.Key] + `"`, op.Arg.String(), fmt.Sprint(op.Call)},
		}, run.Statements.Ops[i].Statements[1])
	}
	require.Len(t, run.Statements.Reads, 2, "one final read for each node")
	require.Len(t, run.Account.Versions, 2)
	require.Empty(t, run.Account.Versions[0].End)
	require.Contains(t, run.Account.Versions[1].End, "LeakyDB v2")

	files := filesOf(t, o.Dir.Path())
	files["story"] = results.Story(run)
	require.Equal(t, files["story"], out.Story())
	for name, text := range files {
		require.NotContains(t, text, "hunt", name)
		require.NotContains(t, name, ".statements")
	}
	require.Equal(t, "started with [redacted]\n", files["logs/node-1.log"])
	require.Equal(t, "#!/bin/sh\n", files["subject/conf/start.sh"])
	require.Equal(t, []string{"assay", "run", "-f", o.Dir.SubjectPath("assay.yaml"), "--seed", "1"}, run.Test.Replay)
	for _, name := range []string{"story", rundir.PageFile, rundir.ReportFile} {
		for _, want := range []string{"LeakyDB v1", "LeakyDB v2", "WRITE $1", "node 1", "NULL"} {
			require.Contains(t, files[name], want, name)
		}
		require.NotContains(t, files[name], "\x1b", name)
	}
	require.NotContains(t, files[rundir.PageFile], "<script>alert")
	require.Contains(t, files[rundir.ReportFile], "``````text\nnodes 0 and 1:\n  LeakyDB v1\n  password = [redacted]")
	require.Contains(t, files[rundir.ReportFile], "name: leaky\n")
	require.Contains(t, files[rundir.ReportFile], "roles: {composed: {}}\n")
	require.Contains(t, files[rundir.ReportFile], "FROM leaky\n")
	require.Contains(t, files[rundir.ReportFile], "\nassay run -f subject/assay.yaml --seed 1\n")
}

func TestOrdinarySecretsCorruptNothing(t *testing.T) {
	for _, secret := range []string{"1", `"`, "broken", "schema", "linearizable"} {
		test, o := leakyTrial(t, secret)
		out, err := trial.Run(t.Context(), test, o)
		require.NoError(t, err)
		run, err := results.Load(o.Dir.Path())
		require.NoError(t, err)
		require.True(t, run.Verdicts.Judged(run.History))
		require.Equal(t, checkers.Broken, checkers.ResultOf(run.Verdicts.Results, checkers.Linearizable).Verdict)
		require.Equal(t, out.Hash, run.Verdicts.HistoryHash)
		require.Equal(t, "bye [redacted]", run.Account.Crashes[0].Log)
	}
}

func TestFailedStartHasTheSubjectAndNoSecret(t *testing.T) {
	test, o := leakyTrial(t, "hunter2")
	o.Dir = nil
	o.Start = func(context.Context) (harness.World, error) {
		return nil, &harness.StartError{Err: errors.New("bad password hunter2"), Logs: [][]byte{[]byte("hunter2")}}
	}
	_, runErr := trial.Run(t.Context(), test, o)
	path, err := trial.SaveFailedStart(runErr, t.TempDir())
	require.NoError(t, err)
	require.ErrorContains(t, runErr, "bad password [redacted]")
	files := filesOf(t, path)
	for name, text := range files {
		require.NotContains(t, text, "hunter2", name)
	}
	require.Contains(t, files, "subject/assay.yaml")
	run, err := results.Peek(path)
	require.NoError(t, err)
	require.Contains(t, run.Test.Replay, filepath.Join(path, "subject", "assay.yaml"))
}
