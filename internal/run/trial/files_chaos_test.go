//go:build chaos

package trial_test

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/docker/docker/api/types/image"
	engine "github.com/docker/docker/client"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/realtime"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/workloads"
)

func TestMain(m *testing.M) {
	realtime.Overlap()
	m.Run()
}

// server runs testdata/journal with some flags.
type server struct {
	flags string
	ref   string // of an image to take in its place

	extra, notData []string
}

func (server) Name() string { return "journal" }

func (s server) Image(ctx context.Context, arch string) (docker.Image, error) {
	if s.ref != "" {
		return docker.Image{Ref: s.ref}, nil
	}
	program, err := docker.GoBinary(ctx, "github.com/assay-chaos/assay/internal/run/trial/testdata/journal", arch)
	return docker.Image{Files: []docker.File{{Path: "/journal", Data: program}}, Entrypoint: []string{"/journal"}}, err
}

func (s server) Container(int, []docker.Peer) docker.Container {
	return docker.Container{
		Cmd: strings.Fields(s.flags), Ports: []int{8080}, DataDir: "/data", ExtraDataDirs: s.extra, NotData: s.notData,
	}
}

func (server) Ready(ctx context.Context, addr string) error {
	return serverClient(addr).Invoke(ctx, "ready", &history.Op{F: history.Read})
}

func (server) Open(_ context.Context, w harness.World, node int) (harness.Client, error) {
	return serverClient(w.(*docker.World).Addr(node)), nil
}

func (server) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type serverClient string

var unpooled = &http.Transport{DisableKeepAlives: true}

func (serverClient) Close() error { return nil }

func (c serverClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	url := fmt.Sprintf("http://%s/?key=%s", c, key)
	if op.F == history.Write {
		url += "&value=" + op.Arg.String()
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	answer, err := unpooled.RoundTrip(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	if err != nil || op.F != history.Read || len(body) == 0 {
		return err
	}
	value, err := strconv.ParseInt(string(body), 10, 64)
	op.Out = history.Value(value)
	return err
}

// underPower runs the server through one loss of power.
func (s server) underPower(t *testing.T, cfg docker.Config) (*trial.Outcome, *results.Dir, error) {
	dir, err := results.Create(t.TempDir(), "run")
	require.NoError(t, err)
	cfg.System, cfg.Nodes, cfg.FaultyDisks, cfg.Seed = s, max(cfg.Nodes, 1), true, 1
	need.World(t, need.Cluster{Local: cfg.Local, FaultyDisks: cfg.FaultyDisks, DiskMechanism: cfg.DiskMechanism})
	power := &nemesis.Power{Kill: nemesis.Kill{Targets: []int{0}}}
	if cfg.DiskMechanism == docker.FUSE && s.flags == "" {
		power.Loss = harness.LoseUnsynced // A random loss may be empty.
	}
	out, err := trial.Run(t.Context(), harness.Test{
		Name: "journal", Seed: 1, System: s, Clients: 4, OpTimeout: time.Second,
		Faults:   []harness.Episode{{Fault: power, At: time.Second, For: 500 * time.Millisecond}},
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 300}),
		Before:   time.Second, During: 2 * time.Second, Recovery: 2 * time.Second,
	}, trial.Options{
		Start:  func(ctx context.Context) (harness.World, error) { return docker.Start(ctx, cfg) },
		Claims: []checkers.Claim{checkers.NoPhantoms}, Dir: dir,
	})
	return out, dir, err
}

func TestPowerReachesTheDataOrDoesNotCount(t *testing.T) {
	testsize.Long(t)
	for _, c := range []struct {
		cfg           docker.Config
		flags, reason string // no reason: the fault counts
	}{
		{docker.Config{DiskMechanism: docker.FUSE}, "-sync -access", ""},
		{docker.Config{DiskMechanism: docker.FUSE}, "", ""},
		{docker.Config{DiskMechanism: docker.FUSE}, "-dir /elsewhere", "to /data, excluding start-up"},
		{docker.Config{DiskMechanism: docker.FUSE, Local: true}, "-dir /elsewhere -access", `never read back ("/data/server.log")`},
		{docker.Config{DiskMechanism: docker.FUSE, Local: true}, "-dir /data/db -link /elsewhere", `"/data/db -> /elsewhere"`},
		{docker.Config{DiskMechanism: docker.Ext4}, "-sync", ""},
		{docker.Config{DiskMechanism: docker.Ext4}, "", ""},
		{docker.Config{DiskMechanism: docker.Ext4}, "-dir /elsewhere", "to /data, excluding start-up"},
		{docker.Config{DiskMechanism: docker.UndoLog, Local: true}, "-sync", ""},
		{docker.Config{DiskMechanism: docker.UndoLog, Local: true}, "", ""},
		{docker.Config{DiskMechanism: docker.UndoLog, Local: true}, "-dir /elsewhere", "to /data, excluding start-up"},
	} {
		t.Run(fmt.Sprint(c.cfg.DiskMechanism, " ", c.flags), func(t *testing.T) {
			// Whether an unsynced write survives is up to the kernel under ext4.
			mustLose := c.flags == "" && c.cfg.DiskMechanism != docker.Ext4
			if !mustLose { // the removal of another container may write unsynced data back
				t.Parallel()
			}
			// The fault must not count even if the user wrongly declares the real data to be disposable.
			out, _, err := server{flags: c.flags, notData: []string{"/elsewhere"}}.underPower(t, c.cfg)
			require.NoError(t, err)
			tested := out.Result(checkers.Tested)
			t.Log(out.Story())
			if c.reason != "" {
				require.Equal(t, checkers.Unknown, tested.Verdict)
				require.Contains(t, tested.Reason, c.reason)
				return
			}
			require.NotContains(t, tested.Causes, verdict.UnverifiedFaults, tested.Reason)
			if mustLose {
				require.NotNil(t, out.Run.Account.Planned[0].Lost)
				lost := out.Run.Account.Planned[0].Lost.Files[0]
				require.Equal(t, "/data/journal", lost.Name)
				require.Positive(t, lost.Bytes)
			}
		})
	}
}

func TestDataOutsideIsNamedUnlessCoveredOrIgnored(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	const copies, moved = "-sync -copy /copy", "-sync -dir /var/wal"
	wal := []string{"/var/wal"}
	for name, c := range map[string]struct {
		cfg     docker.Config
		server  server
		outside []string
	}{
		"docker":   {docker.Config{}, server{flags: copies}, []string{"/copy"}},
		"local":    {docker.Config{Local: true}, server{flags: copies}, []string{"/copy"}},
		"ignored":  {docker.Config{Local: true}, server{flags: copies, notData: []string{"/co*"}}, nil},
		"FUSE":     {docker.Config{DiskMechanism: docker.FUSE}, server{flags: moved, extra: wal}, nil},
		"ext4":     {docker.Config{DiskMechanism: docker.Ext4}, server{flags: moved, extra: wal}, nil},
		"undo log": {docker.Config{DiskMechanism: docker.UndoLog, Local: true}, server{flags: moved, extra: wal}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out, _, err := c.server.underPower(t, c.cfg)
			require.NoError(t, err)
			tested, use := out.Result(checkers.Tested), out.Run.Account.Disks[0]
			require.Equal(t, c.outside, use.Outside)
			require.Equal(t, c.outside != nil, slices.Contains(tested.Causes, verdict.UnverifiedFaults), tested.Reason)
			if c.server.extra != nil {
				require.Contains(t, use.Written, "/var/wal/journal")
			}
		})
	}
}

func TestVolumeBelowDataDirIsRefused(t *testing.T) {
	t.Parallel()
	need.Engine(t)
	client, err := engine.NewClientWithOpts(engine.FromEnv, engine.WithAPIVersionNegotiation())
	require.NoError(t, err)
	var empty bytes.Buffer
	require.NoError(t, tar.NewWriter(&empty).Close())
	ref := "assay/nested-volume:" + rand.Text()
	progress, err := client.ImageImport(t.Context(), image.ImportSource{Source: &empty, SourceName: "-"}, ref,
		image.ImportOptions{Changes: []string{`VOLUME ["/data", "/data/db/", "/database"]`}})
	require.NoError(t, err)
	_, err = io.Copy(io.Discard, progress)
	require.NoError(t, errors.Join(err, progress.Close()))
	t.Cleanup(func() {
		_, err := client.ImageRemove(context.Background(), ref, image.RemoveOptions{})
		require.NoError(t, errors.Join(err, client.Close()))
	})
	_, _, err = server{ref: ref}.underPower(t, docker.Config{})
	require.ErrorContains(t, err, `declares VOLUME ["/data/db"] below the data directory "/data"`)
}

func TestFailedStartOfRealNodes(t *testing.T) {
	t.Parallel()
	for _, local := range []bool{false, true} {
		_, dir, err := server{flags: "-misspelt"}.underPower(t, docker.Config{Nodes: 2, Local: local})
		require.ErrorContains(t, err, dir.Path())
		var logs []byte // The first node to exit ends the start, perhaps before the other has logged.
		for _, name := range []string{"node-0.log", "node-1.log"} {
			log, err := os.ReadFile(filepath.Join(dir.Path(), "logs", name))
			require.NoError(t, err)
			logs = append(logs, log...)
		}
		require.Contains(t, string(logs), "flag provided but not defined: -misspelt")
	}
}
