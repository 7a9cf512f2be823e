package inspect_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/program"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/diagnose/inspect"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

// kv is the store that package program is tested with. After a restart its writes wait for a lock forever.
type kv struct{}

func (kv) Name() string { return "kv" }
func (kv) Program() program.Program {
	return program.Program{Package: "github.com/assay-chaos/assay/harness/program/testdata/kv"}
}
func (kv) Clients() program.Program { return kv{}.Program() }
func (kv) Container(int, []docker.Peer) docker.Container {
	return docker.Container{Ports: []int{80}, DataDir: "/data", Env: map[string]string{"DEADLOCK": "/data/started"}}
}
func (kv) Ready(context.Context, string) error { return errors.ErrUnsupported }
func (kv) Open(context.Context, harness.World, int) (harness.Client, error) {
	return nil, errors.ErrUnsupported
}
func (kv) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

func TestDeadlockedServer(t *testing.T) {
	testsize.Long(t)
	spec := experiment.Default(&subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: kv{}}}}, experiment.Program)
	spec.Setting, spec.Nodes, spec.Nemesis, spec.Seed, spec.Claims = "only", 1, "kill@1x", 1, []checkers.Claim{checkers.Recovers}
	spec.SetDuration(2 * time.Second)
	spec.Rate, spec.OpTimeout, spec.RecoverWithin, spec.Settle = 40, 100*time.Millisecond, 2*time.Second, time.Second
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	out, err := experiment.Execute(t.Context(), spec, experiment.Options{Dir: dir})
	require.NoError(t, err)
	require.Equal(t, checkers.Broken, out.Result(checkers.Recovers).Verdict, out.Story())
	run, err := results.Load(dir.Path())
	require.NoError(t, err)
	require.NoError(t, inspect.Check(run))

	t.Run("report", func(t *testing.T) {
		require.Regexp(t, `\nNode 0 at [\d.]+ s: \d+ goroutines\n  \d+ goroutines \[sync.Mutex.Lock\]\n      main.put \(main.go:\d+\)\n`, results.Story(run))
		require.Equal(t, out.Story(), results.Story(run))
		for _, name := range []string{"stacks.txt", "index.html", "report.md"} {
			text, err := os.ReadFile(filepath.Join(dir.Path(), name))
			require.NoError(t, err)
			require.Contains(t, string(text), "goroutines [sync.Mutex.Lock]", name)
		}
	})

	look := func(run *results.Run, spec experiment.Spec, r inspect.Request) (*inspect.Inspection, error) {
		return inspect.Run(t.Context(), run, spec, experiment.Options{}, r)
	}
	t.Run("violation", func(t *testing.T) {
		disk := filepath.Join(t.TempDir(), "disk")
		in, err := look(run, spec, inspect.Request{Goroutines: true, Disk: disk})
		require.NoError(t, err)
		require.True(t, in.Matches())
		require.Regexp(t, `(?s)the violation of recovers\n.*node 0: up, after 1 restart, .*goroutine \d+ \[sync.Mutex.Lock\]:.*main.put\(\.\.\.\)\n\t[^\n]+main.go:\d+\n`, in.Text(100))
		require.NotEmpty(t, in.Report().Nodes[0].Goroutines)
		require.FileExists(t, filepath.Join(disk, "node-0", "written", "data", "started"))
		require.NoFileExists(t, filepath.Join(disk, "node-0", "durable", "data", "started"))

		_, err = look(run, spec, inspect.Request{Disk: disk})
		require.ErrorContains(t, err, "is not empty")
	})
	t.Run("fault", func(t *testing.T) {
		f := run.History.Faults[0]
		in, err := look(run, spec, inspect.Request{At: new(time.Duration(f.Effect.At))})
		require.NoError(t, err)
		require.Contains(t, in.Text(100), "node 0: down\n  fault  kill #")
	})
	t.Run("boot of an older run", func(t *testing.T) {
		older := *run
		older.LogInfo = nil
		in, err := look(&older, spec, inspect.Request{At: new(-time.Nanosecond)})
		require.NoError(t, err)
		require.Regexp(t, `node 0: up, \d+ goroutines\n  /data/started  0 bytes  name not synced\n$`, in.Text(100))
		require.Equal(t, "/data/started", in.Report().Nodes[0].Written[0].Path)
		require.Empty(t, in.Report().Nodes[0].Durable)
	})
	t.Run("other history", func(t *testing.T) {
		other := spec
		other.Seed++
		in, err := look(run, other, inspect.Request{At: new(time.Second)})
		require.NoError(t, err)
		require.False(t, in.Matches())
		require.Contains(t, in.Text(100), "WARNING: the replay differs")
		require.False(t, in.Report().Matches)
	})
	t.Run("bad requests", func(t *testing.T) {
		for want, r := range map[string]inspect.Request{
			"3600.000 s is after the end": {At: new(time.Hour)},
			"is before the nodes booted":  {At: new(-time.Hour)},
			`"7"`:                         {Nodes: []string{"0", "7"}},
		} {
			_, err := look(run, spec, r)
			require.ErrorContains(t, err, want)
		}
		inSim := *run
		inSim.Test.World = experiment.Sim
		require.ErrorContains(t, inspect.Check(&inSim), "only runs with --world program")
	})
	t.Run("command for go test", func(t *testing.T) {
		require.Nil(t, results.GoTestInspection(run))
		tested := *run
		tested.Test.Replay = []string{"go", "test", "example.com/kv", "-run", "^TestKV$", "-assay.seed=1"}
		require.Equal(t, slices.Concat(tested.Test.Replay[:5], []string{"-v", "-assay.inspect=" + dir.Path()}), results.GoTestInspection(&tested))
	})
}
