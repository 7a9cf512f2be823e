//go:build chaos

package docker_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/disk/outage/outagetest"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func (d onDisk) lose(loss harness.PowerLoss) {
	require.NoError(d, d.w.LosePower(d.Context(), []int{0}, loss, lease))
	d.start()
}

func (d onDisk) do(path string, query url.Values) {
	_, err := get(d.Context(), d.w.Addr(0), path, query)
	require.NoError(d, err)
}

// habit runs one of the test node's. They make thousands of calls, so there is no time limit.
func (d onDisk) habit(name string) {
	request, err := http.NewRequestWithContext(d.Context(), http.MethodGet, "http://"+d.w.Addr(0)+"/"+name+"?key="+name, nil)
	require.NoError(d, err)
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	require.NoError(d, err)
	defer answer.Body.Close()
	complaint, err := io.ReadAll(answer.Body)
	require.NoError(d, err)
	require.Equal(d, http.StatusOK, answer.StatusCode, "%s", complaint)
}

func TestPower(t *testing.T) {
	w := start(t, docker.Config{System: testSystem{}, Nodes: 1, FaultyDisks: true, DiskMechanism: docker.FUSE})
	outagetest.Run(t, func(t *testing.T, loss harness.PowerLoss) outagetest.Left { return onDisk{t, w}.chosen(loss) })
	t.Run("syncs of the file system and of a directory count", func(t *testing.T) { onDisk{t, w}.syncedWhole() })
	t.Run("files are not their paths", func(t *testing.T) {
		onDisk{t, w}.habit("nameless")
		onDisk{t, w}.habit("moving")
	})
	t.Run("nobody is told", func(t *testing.T) { onDisk{t, w}.silent() })
}

// chosen discards a trial during which the whole disk was synced, whatever came of it: any
// process of the machine can do that by sync(2), and then nothing is left to lose.
func (d onDisk) chosen(loss harness.PowerLoss) outagetest.Left {
	wholeSyncs := func() string {
		probe, err := d.w.ProbeDisk(d.Context(), 0)
		require.NoError(d, err)
		return probe.Mechanism // which counts them
	}
	for trial := 0; ; trial++ {
		before := wholeSyncs()
		left := d.trial(loss, fmt.Sprint(loss, trial))
		if wholeSyncs() == before {
			return left
		}
		require.Less(d, trial, 5, "something on this machine keeps calling sync(2)")
	}
}

func (d onDisk) trial(loss harness.PowerLoss, name string) outagetest.Left {
	from, to := "old-"+name, "new-"+name
	d.do("/put", url.Values{"key": {from}})
	require.NoError(d, d.append(from, "", outagetest.Writes))
	d.do("/rename", url.Values{"from": {from}, "key": {to}})
	before := d.felt()
	d.lose(loss)
	text, err := d.read(from)
	renamed := err != nil
	if renamed {
		text, err = d.read(to)
		require.NoError(d, err)
	}
	now := d.felt()
	return outagetest.Left{Bytes: len(text), Renamed: renamed, Felt: harness.Felt{
		Unsynced: now.Unsynced - before.Unsynced, Lost: now.Lost - before.Lost, LostBytes: now.LostBytes - before.LostBytes,
		UnsyncedNames: now.UnsyncedNames - before.UnsyncedNames, LostNames: now.LostNames - before.LostNames,
	}}
}

// syncedWhole leaves sync(2) out: that would sync the disks of all other tests too.
func (d onDisk) syncedWhole() {
	require.NoError(d, d.append("syncfs", "syncfs", 200))
	d.lose(harness.LoseUnsynced)
	require.Equal(d, 200, d.pages("syncfs"))
	d.do("/rename", url.Values{"from": {"syncfs"}, "key": {"moved"}, "sync": {""}})
	d.do("/truncate", url.Values{"key": {"moved"}}) // which is not synced
	d.lose(harness.LoseUnsynced)
	require.Equal(d, 200, d.pages("moved"))

	before := d.felt().Lost
	d.habit("syncfs-mapped")
	d.lose(harness.LoseUnsynced)
	require.Equal(d, before, d.felt().Lost, "mapped pages are synced too")
}

func (d onDisk) silent() {
	conn, err := net.Dial("tcp", d.w.Addr(0))
	require.NoError(d, err)
	defer conn.Close()
	ask := func(patience time.Duration) error {
		require.NoError(d, conn.SetDeadline(time.Now().Add(patience)))
		_, err := conn.Write([]byte("G"))
		if err == nil {
			_, err = conn.Read(make([]byte, 1))
		}
		return err
	}
	require.NoError(d, d.w.LosePower(d.Context(), []int{0}, harness.LoseAny, lease))
	require.ErrorIs(d, ask(100*time.Millisecond), os.ErrDeadlineExceeded)
	d.start()
	err = ask(time.Minute)
	require.Error(d, err)
	require.NotErrorIs(d, err, os.ErrDeadlineExceeded, "the machine that is on again ends the connection")
}

func TestPowerWithoutFUSE(t *testing.T) {
	testsize.Long(t)
	docker.Withhold(t, docker.FUSE)
	powerOnly(t, "ext4")
}

// powerOnly tests the mechanism that is chosen in place of FUSE.
func powerOnly(t *testing.T, mechanism string) {
	w := start(t, docker.Config{System: furnished{}, Nodes: 1, FaultyDisks: true})
	d := onDisk{t, w}
	require.NoError(t, w.Supports(harness.CanLosePower))
	require.ErrorContains(t, w.Supports(harness.CanChooseLoss), "require FUSE")
	require.ErrorContains(t, w.Supports(harness.CanFailDisk), "require FUSE")
	d.unwritten()

	require.NoError(t, d.append("fsync", "fsync", 3))
	require.NoError(t, d.append("fsync", "", 50))
	d.powerCycle()
	require.GreaterOrEqual(t, d.pages("fsync"), 3)
	require.EqualValues(t, 53-d.felt().Lost, d.pages("fsync"), "what is said to be lost is gone")
	t.Logf("%d of 50 pages are lost", d.felt().Lost)
	probe, err := w.ProbeDisk(t.Context(), 0)
	require.NoError(t, err)
	require.Contains(t, probe.Mechanism, mechanism)
	require.Zero(t, probe.Spared)

	d.wiped()
	require.Empty(t, w.Losses())
	require.NoError(t, w.Close(t.Context()))
	require.Empty(t, leftOf(t, w.Run()))
	requireNoMount(t, w.Run())
}

// prebuilt has a program that keeps no undo log.
type prebuilt struct{ testSystem }

func (s prebuilt) Image(_ context.Context, arch string) (docker.Image, error) {
	return s.testSystem.Image(context.Background(), arch)
}

func TestPowerIsRefused(t *testing.T) {
	testsize.Long(t)
	need.Engine(t)
	config := docker.Config{System: prebuilt{}, Nodes: 1, FaultyDisks: true, DiskMechanism: docker.Ext4}
	docker.Withhold(t, docker.Ext4)
	_, err := docker.Start(t.Context(), config)
	require.ErrorContains(t, err, "get a loop device", "no other one is taken for a mechanism that was selected")

	config.DiskMechanism = ""
	docker.Withhold(t, docker.FUSE)
	_, err = docker.Start(t.Context(), config)
	require.ErrorIs(t, err, node.ErrNoFaultyDisks)
	require.ErrorContains(t, err, "mount FUSE")
	require.ErrorContains(t, err, "get a loop device")
	require.ErrorContains(t, err, "/testnode was not built by docker.GoBinary")
	t.Log(err)
}
