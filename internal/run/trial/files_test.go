package trial_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/workloads"
)

// journal is a system whose registers live outside the simulator, where no fault reaches them.
// Its fields decide what its nodes do with their disks.
type journal struct {
	boot    func(h sim.Host) error
	write   func(h sim.Host) // for each write that any node serves
	hosts   map[int]sim.Host
	values  map[string]history.Value
	refuses bool // clients cannot connect
}

func (*journal) Name() string { return "journal" }

func (j *journal) Boot(h sim.Host) (sim.Node, error) {
	j.hosts[h.ID()] = h
	h.Logf("node %d boots", h.ID())
	if j.boot == nil {
		return journalNode{j, h}, nil
	}
	return journalNode{j, h}, j.boot(h)
}

func (j *journal) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	if j.refuses {
		return nil, errors.New("wrong password")
	}
	return journalClient{w.(*sim.World), node}, nil
}

func (*journal) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type journalNode struct {
	*journal
	host sim.Host
}

type journalRequest struct {
	key string
	op  history.Op
}

func (journalNode) Receive(int, any) {}
func (journalNode) Wake()            {}
func (journalNode) Synced(uint64)    {}

func (n journalNode) Request(id uint64, req any) {
	r := req.(journalRequest)
	if r.op.F == history.Write {
		if n.values[r.key] = r.op.Arg; n.write != nil {
			n.write(n.host)
		}
	}
	value, there := n.values[r.key]
	if !there {
		value = history.Nil
	}
	n.host.Reply(id, value)
}

type journalClient struct {
	w    *sim.World
	node int
}

func (journalClient) Close() error { return nil }

func (c journalClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	value, err := c.w.Call(ctx, c.node, journalRequest{key, *op})
	if err == nil && op.F == history.Read {
		op.Out = value.(history.Value)
	}
	return err
}

func (j journal) run(t *testing.T, faults string, dir *results.Dir) (*trial.Outcome, error) {
	j.hosts, j.values = map[int]sim.Host{}, map[string]history.Value{}
	specs, err := nemesis.Parse(faults)
	require.NoError(t, err)
	episodes, err := nemesis.Schedule(1, specs, 3, 6*time.Second)
	require.NoError(t, err)
	return trial.Run(t.Context(), harness.Test{
		Name: "journal", Seed: 1, System: &j, Faults: episodes, Clients: 6, OpTimeout: time.Second,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 600}),
		Before:   time.Second, During: 6 * time.Second, Recovery: 2 * time.Second,
	}, trial.Options{
		Start: func(context.Context) (harness.World, error) {
			return sim.New(sim.Config{System: &j, Nodes: 3, Seed: 1})
		},
		Claims: []checkers.Claim{checkers.Linearizable}, Dir: dir,
	})
}

func appends(name string, sync bool) func(sim.Host) {
	return func(h sim.Host) {
		if h.Disk().Append(name, []byte("a record of 20 bytes")); sync {
			h.Disk().Sync(0)
		}
	}
}

func reads(name string) func(sim.Host) error {
	return func(h sim.Host) error { h.Disk().Read(name); return nil }
}

func TestDiskFaultsCountOnlyWhereTheLoadWrote(t *testing.T) {
	banner := func(h sim.Host) error {
		h.Disk().Read("banner")
		for range 1000 {
			appends("banner", true)(h)
		}
		return nil
	}
	once := func() func(sim.Host) {
		seen := map[int]bool{}
		return func(h sim.Host) {
			if !seen[h.ID()] {
				seen[h.ID()] = true
				appends("wal", true)(h)
			}
		}
	}
	for _, c := range []struct {
		name, faults string
		system       journal
		reason       string // "": the run counts
	}{
		{"synced data", "power", journal{boot: reads("wal"), write: appends("wal", true)}, ""},
		{"unsynced data", "power", journal{boot: reads("wal"), write: appends("wal", false)}, ""},
		{"data beside a log", "power", journal{boot: reads("wal"), write: func(h sim.Host) { appends("wal", true)(h); appends("log", true)(h) }}, ""},
		{"data that is renamed", "power", journal{boot: reads("state"), write: func(h sim.Host) { appends("tmp", true)(h); h.Disk().Rename("tmp", "state") }}, ""},
		{"a witness without data", "power:all", journal{boot: reads("wal"), write: func(h sim.Host) {
			if h.ID() > 0 {
				appends("wal", true)(h)
			}
		}}, ""},
		{"no files at all", "power", journal{}, ""},
		{"a fault that is not on the disk", "kill", journal{boot: banner}, ""},
		{"start-up writes", "power", journal{boot: banner}, "wrote nothing to its disk, excluding start-up"},
		{"start-up writes that are cut", "disk:truncate", journal{boot: banner}, "wrote nothing to its disk"},
		{"one line", "power", journal{boot: reads("wal"), write: once()}, `wrote only 20 bytes in 1 write ("wal")`},
		{"a line for each request", "power", journal{write: appends("log", true)}, `files that it never read back ("log")`},
	} {
		t.Run(c.name, func(t *testing.T) {
			out, err := c.system.run(t, c.faults, nil)
			require.NoError(t, err)
			tested := out.Result(checkers.Tested)
			if c.reason == "" {
				require.Equal(t, checkers.Held, tested.Verdict, tested.Reason)
				require.NotContains(t, tested.Reason, "did not affect the data")
				return
			}
			require.Equal(t, checkers.Unknown, out.Verdict)
			require.Contains(t, tested.Reason, "did not affect the data")
			require.Contains(t, tested.Reason, c.reason)
		})
	}
}

func TestPowerNamesTheFilesThatLostData(t *testing.T) {
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	const hostile = "<b>wal\x1b[2J"
	out, err := journal{boot: reads(hostile), write: func(h sim.Host) {
		for range 50 {
			appends(hostile, false)(h)
		}
		for i := range 60 {
			appends(fmt.Sprint("segment-", i), false)(h)
		}
	}}.run(t, "power:unsynced:one@1x", dir)
	require.NoError(t, err)
	fault := out.Run.Account.Planned[0]
	require.Len(t, fault.Lost.Files, 50)
	require.Equal(t, 11, fault.Lost.More)
	largest := fault.Lost.Files[0]
	require.Equal(t, hostile, largest.Name)
	require.Equal(t, fault.Nodes[0], largest.Node)
	require.Positive(t, largest.Bytes)
	require.Zero(t, largest.Bytes%1000, "each write appends 1,000 bytes")

	saved, err := results.Load(dir.Path())
	require.NoError(t, err)
	require.Contains(t, results.Story(saved), `"<b>wal\x1b[2J"`)
	page, err := os.ReadFile(dir.PagePath())
	require.NoError(t, err)
	require.Contains(t, string(page), "and 51 more files")
	require.NotContains(t, string(page), "<b>wal")
}

func TestFailedStartSavesAllLogs(t *testing.T) {
	for name, system := range map[string]journal{
		"wrong password": {refuses: true},
		"bad flag": {boot: func(h sim.Host) error {
			if h.ID() == 2 {
				return errors.New("bad flag")
			}
			return nil
		}},
	} {
		check := func(t *testing.T, runErr error, path string) {
			require.ErrorContains(t, runErr, name)
			require.ErrorContains(t, runErr, path)
			require.False(t, trial.UnsavedStart(runErr))
			run, err := results.Load(path)
			require.NoError(t, err)
			require.Contains(t, run.Verdicts.Error, name)
			require.FileExists(t, filepath.Join(path, "index.html"))
			require.Len(t, run.Logs, 3)
			for _, l := range run.Logs {
				log, err := os.ReadFile(filepath.Join(path, l.File))
				require.NoError(t, err)
				require.Contains(t, string(log), fmt.Sprintf("node %d boots", l.N))
			}
		}
		t.Run(name+", with a directory", func(t *testing.T) {
			dir, err := results.Create(t.TempDir(), "run")
			require.NoError(t, err)
			_, runErr := system.run(t, "", dir)
			check(t, runErr, dir.Path())
		})
		t.Run(name+", saved later", func(t *testing.T) {
			_, runErr := system.run(t, "", nil)
			require.True(t, trial.UnsavedStart(runErr))
			path, err := trial.SaveFailedStart(runErr, t.TempDir())
			require.NoError(t, err)
			check(t, runErr, path)
		})
	}
}

func TestSavedHistoryIsVerified(t *testing.T) {
	other, err := results.Create(t.TempDir(), "other")
	require.NoError(t, err)
	_, err = journal{}.run(t, "", other)
	require.NoError(t, err)
	for name, damage := range map[string]func(path string, size int64) error{
		"the last byte is missing": func(path string, size int64) error { return os.Truncate(path, size-1) },
		"half is missing":          func(path string, size int64) error { return os.Truncate(path, size/2) },
		"it is empty":              func(path string, _ int64) error { return os.Truncate(path, 0) },
		"it is gone":               func(path string, _ int64) error { return os.Remove(path) },
		"it is another history":    func(path string, _ int64) error { return os.Rename(other.HistoryPath(), path) },
	} {
		t.Run(name, func(t *testing.T) {
			tst, o := test(t, "abd", "")
			o.Dir, err = results.Create(t.TempDir(), "run")
			require.NoError(t, err)
			damaged := false
			o.Progress = func(s harness.Snapshot) {
				if s.Phase == harness.PhaseSettle && !damaged { // the history is complete by then
					info, err := os.Stat(o.Dir.HistoryPath())
					damaged = err == nil && damage(o.Dir.HistoryPath(), info.Size()) == nil
				}
			}
			out, err := trial.Run(t.Context(), tst, o)
			require.ErrorContains(t, err, o.Dir.HistoryPath()+" does not contain the history that was checked")
			require.True(t, strings.HasPrefix(out.Story(), "RUN FAILED"), out.Story())
		})
	}
}
