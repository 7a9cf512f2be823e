//go:build chaos

package docker_test

import (
	"context"
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// envFaultyDisks gives them to the victim.
const envFaultyDisks = "ASSAY_TEST_FAULTY_DISKS"

// furnished has a file in its image where its disk is going to be.
type furnished struct{ testSystem }

func (s furnished) Image(ctx context.Context, arch string) (docker.Image, error) {
	image, err := s.testSystem.Image(ctx, arch)
	image.Files = append(image.Files, docker.File{Path: "/data/key-image", Data: []byte("there")})
	return image, err
}

// onDisk is a cluster of one node with a faulty disk.
type onDisk struct {
	*testing.T
	w *docker.World
}

func (d onDisk) append(key, sync string, pages int) error {
	_, err := get(d.Context(), d.w.Addr(0), "/append", url.Values{"key": {key}, "sync": {sync}, "pages": {strconv.Itoa(pages)}})
	return err
}

func (d onDisk) read(key string) (string, error) {
	return get(d.Context(), d.w.Addr(0), "/get", url.Values{"key": {key}})
}

// pages returns how many of the pages that were appended are there.
func (d onDisk) pages(key string) int {
	text, err := d.read(key)
	require.NoError(d, err)
	return strings.Count(text, "x") / os.Getpagesize()
}

func (d onDisk) felt() harness.Felt {
	f, err := d.w.Felt(d.Context(), 0)
	require.NoError(d, err)
	return f
}

func (d onDisk) set(fault harness.Disk, calls ...harness.DiskCall) {
	for _, c := range calls {
		fault.Fails[c] = true
	}
	require.NoError(d, d.w.SetDisk(d.Context(), 0, fault, lease))
}

func (d onDisk) serves() {
	eventually(d.T, "the node serves", func() bool { return testSystem{}.Ready(d.Context(), d.w.Addr(0)) == nil })
}

func (d onDisk) start() {
	require.NoError(d, d.w.Start(d.Context(), 0))
	d.serves()
}

func (d onDisk) powerCycle() {
	require.NoError(d, d.w.LosePower(d.Context(), []int{0}, harness.LoseAny, lease))
	d.start()
}

func TestFaultyDisks(t *testing.T) {
	w := start(t, docker.Config{System: furnished{}, Nodes: 1, FaultyDisks: true})
	for _, part := range []struct {
		name string
		test func(onDisk)
	}{
		{"power is not proved before anything is written", onDisk.unwritten},
		{"what was synced in any way is kept", onDisk.synced},
		{"a failed sync shows when the power is lost", onDisk.failedSync},
		{"calls fail and wait", onDisk.calls},
		{"a sync that waits keeps off neither a pause nor a loss of power", onDisk.midSync},
		{"a node that gives up is started again, and has lost nothing", onDisk.givesUp},
		{"a lying disk loses what was synced", onDisk.lies},
		{"files rot, are cut short and go back", onDisk.damaged},
		{"a wiped disk is as the image has it", onDisk.wiped},
		{"a lost agent accuses nobody", onDisk.agentLost},
	} {
		if !t.Run(part.name, func(t *testing.T) { part.test(onDisk{t, w}) }) {
			return
		}
	}
	require.NoError(t, w.Close(t.Context()))
	require.Empty(t, leftOf(t, w.Run()))
	requireNoMount(t, w.Run())
}

func (d onDisk) unwritten() {
	require.ErrorContains(d, d.w.LosePower(d.Context(), []int{0}, harness.LoseAny, lease), "no node has written to /data")
	d.start()
}

func (d onDisk) synced() {
	ways := []string{"fsync", "fdatasync", "O_SYNC", "O_DSYNC", "O_DIRECT", "msync"}
	for _, way := range ways {
		require.NoError(d, d.append(way, way, 3))
	}
	d.powerCycle()
	require.Zero(d, d.felt().Unsynced)
	require.EqualValues(d, 3*len(ways), d.felt().Syncs)
	for _, way := range ways {
		require.Equal(d, 3, d.pages(way), way)
	}

	require.NoError(d, d.append("fsync", "", 50))
	d.powerCycle()
	require.EqualValues(d, 53-d.felt().Lost, d.pages("fsync"), "what is said to be lost is gone")
}

func (d onDisk) failedSync() {
	d.set(harness.Disk{}, harness.DiskSync)
	require.ErrorContains(d, d.append("retried", "fsync", 1), "input/output error")
	d.set(harness.Disk{})
	require.NoError(d, d.append("retried", "fsync", 1))
	require.Equal(d, 2, d.pages("retried"))
	d.powerCycle()
	require.Equal(d, 1, d.pages("retried"))
}

func (d onDisk) calls() {
	d.set(harness.Disk{Files: "data/*-msync"}, harness.DiskRead, harness.DiskWrite)
	_, err := d.read("msync")
	require.ErrorContains(d, err, "input/output error")
	require.ErrorContains(d, d.append("msync", "", 1), "input/output error")
	require.NoError(d, d.append("other", "", 1))

	d.set(harness.Disk{}, harness.DiskAllocate)
	require.ErrorContains(d, d.append("new", "", 0), "no space")
	require.ErrorContains(d, d.append("image", "", 1), "no space")
	text, err := d.read("image")
	require.NoError(d, err)
	require.Len(d, text, 4096, "its last page was filled")

	const delay = 30 * time.Millisecond
	d.set(harness.Disk{Delay: delay})
	before := d.felt()
	require.NoError(d, d.append("other", "fsync", 1))
	require.GreaterOrEqual(d, d.felt().SyncTime-before.SyncTime, delay)
}

func (d onDisk) midSync() {
	d.set(harness.Disk{Delay: time.Hour})
	before := d.felt().Served[harness.DiskWrite]
	answer := make(chan error, 1)
	go func() { answer <- d.append("stuck", "fsync", 1000) }()
	eventually(d.T, "the node has written", func() bool { return d.felt().Served[harness.DiskWrite] > before })
	require.NoError(d, d.w.Pause(d.Context(), 0, lease))
	require.NoError(d, d.w.Resume(d.Context(), 0))
	d.powerCycle()
	require.Error(d, <-answer)
}

func (d onDisk) givesUp() {
	require.NoError(d, d.append("unsynced", "", 50))
	d.set(harness.Disk{}, harness.DiskWrite)
	d.exitOnError()
	crashes, err := d.w.Crashes(d.Context())
	require.NoError(d, err)
	require.Len(d, crashes, 1)
	require.Equal(d, "EIO", crashes[0].DiskError)
	require.NoError(d, d.w.SetDisk(d.Context(), 0, harness.Disk{Fails: [4]bool{harness.DiskWrite: true}}, time.Millisecond))
	d.serves() // when that lease is over
	require.Equal(d, 50, d.pages("unsynced"))
}

// exitOnError has the node write to a disk that fails, and waits for its end.
func (d onDisk) exitOnError() {
	_, err := get(d.Context(), d.w.Addr(0), "/append", url.Values{"pages": {"1"}, "fatal": {""}})
	require.Error(d, err)
	eventually(d.T, "the node ends", func() bool {
		s, err := d.w.Status(d.Context(), 0)
		return err == nil && !s.Up
	})
}

func (d onDisk) lies() {
	d.set(harness.Disk{Lying: true, Delay: time.Millisecond, Files: "*-lied"})
	before := d.felt()
	require.NoError(d, d.append("lied", "fsync", 2))
	require.NoError(d, d.append("honest", "fsync", 2))
	require.EqualValues(d, 2, d.felt().IgnoredSyncs)
	require.EqualValues(d, 2, d.felt().SlowSyncs-before.SlowSyncs)
	d.set(harness.Disk{})
	require.NoError(d, d.w.LosePower(d.Context(), []int{0}, harness.LoseUnsynced, lease))
	d.start()
	require.Equal(d, []int{0, 2}, []int{d.pages("lied"), d.pages("honest")})
}

func (d onDisk) damaged() {
	require.NoError(d, d.append("rots", "msync", 1))
	_, err := d.w.AlterDisk(d.Context(), 0, harness.Alteration{Op: harness.TakeSnapshot})
	require.NoError(d, err)
	for i, spoiled := range []int{1, harness.PageSize} {
		d.set(harness.Disk{Rot: time.Hour, Zero: spoiled > 1, Files: "*-rots"})
		eventually(d.T, "a page is spoiled", func() bool {
			p, err := d.w.ProbeDisk(d.Context(), 0)
			return err == nil && p.Spoiled > i
		})
		page, err := get(d.Context(), d.w.Addr(0), "/mapped", nil)
		require.NoError(d, err)
		require.Equal(d, os.Getpagesize()-spoiled, strings.Count(page, "x"), "the page cache hides nothing")
	}
	d.set(harness.Disk{})
	require.NoError(d, d.append("later", "fsync", 1))

	_, err = d.w.AlterDisk(d.Context(), 0, harness.Alteration{Op: harness.Rollback})
	require.ErrorContains(d, err, "while it runs")
	require.NoError(d, d.w.Kill(d.Context(), 0, lease))
	lost, err := d.w.AlterDisk(d.Context(), 0, harness.Alteration{Op: harness.Rollback})
	require.NoError(d, err)
	require.Equal(d, []string{"key-later", "key-rots"}, lost.Files)
	lost, err = d.w.AlterDisk(d.Context(), 0, harness.Alteration{Op: harness.Truncate, Files: "*-honest", Bytes: 7})
	require.NoError(d, err)
	require.EqualValues(d, 7, lost.Bytes)
	d.start()
	require.Equal(d, []int{1, 1}, []int{d.pages("rots"), d.pages("honest")})
	_, err = d.read("later")
	require.ErrorContains(d, err, "no such file")
}

func (d onDisk) wiped() {
	require.NoError(d, d.w.Wipe(d.Context(), 0))
	d.start()
	_, err := d.read("fsync")
	require.ErrorContains(d, err, "no such file")
	text, err := d.read("image")
	require.NoError(d, err)
	require.Equal(d, "there", text)
}

func (d onDisk) agentLost() {
	require.Empty(d, d.w.Losses())
	before, err := d.w.Crashes(d.Context())
	require.NoError(d, err)
	another(d.T).kills(d.w.Run(), agent.RoleDisks, -1)
	eventually(d.T, "the loss is noticed", func() bool { return len(d.w.Losses()) > 0 })
	require.True(d, d.w.Losses()[0].Fatal)
	d.exitOnError()
	after, err := d.w.Crashes(d.Context())
	require.NoError(d, err)
	require.Equal(d, before, after)
	require.Error(d, d.w.Start(d.Context(), 0), "it would find an empty directory")
}

// requireNoMount looks at the mounts of this machine, which may be the engine's.
func requireNoMount(t *testing.T, run string) {
	t.Helper()
	if mounts, err := os.ReadFile("/proc/self/mountinfo"); err == nil {
		require.NotContains(t, string(mounts), run+"-mounts")
	}
}

func TestFaultyDisksGoWithAKilledHarness(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	need.EngineFUSE(t)
	victim := startVictim(t, envFaultyDisks+"=1")
	require.NoError(t, victim.Process.Kill())
	began := time.Now()
	require.Eventually(t, func() bool { return len(leftOf(t, victim.run)) == 0 }, time.Minute, 100*time.Millisecond)
	t.Logf("nothing left after %v", time.Since(began).Round(time.Millisecond))
	requireNoMount(t, victim.run)
}

// diskless does not say where it keeps its data.
type diskless struct{ testSystem }

func (diskless) Container(int, []docker.Peer) docker.Container { return docker.Container{} }

func TestFaultyDisksNeedADataDir(t *testing.T) {
	t.Parallel()
	need.EngineFUSE(t)
	_, err := docker.Start(t.Context(), docker.Config{System: diskless{}, Nodes: 1, FaultyDisks: true})
	require.ErrorContains(t, err, "has no data directory")
}

// BenchmarkSyncedAppends has two nodes take turns, so that both meet the same load.
func BenchmarkSyncedAppends(b *testing.B) {
	const pages = 100
	worlds, took := map[string]*docker.World{}, map[string]time.Duration{}
	for _, disk := range []string{"bare", "fuse"} {
		w, err := docker.Start(b.Context(), docker.Config{System: testSystem{}, Nodes: 1, FaultyDisks: disk == "fuse"})
		require.NoError(b, err)
		b.Cleanup(func() { require.NoError(b, w.Close(context.Background())) })
		worlds[disk] = w
	}
	for b.Loop() {
		for disk, w := range worlds {
			text, err := get(b.Context(), w.Addr(0), "/append", url.Values{"sync": {"fsync"}, "pages": {strconv.Itoa(pages)}})
			require.NoError(b, err)
			d, err := time.ParseDuration(text)
			require.NoError(b, err)
			took[disk] += d
		}
	}
	for disk, d := range took {
		b.ReportMetric(float64(b.N*pages)/d.Seconds(), disk+"-appends/s")
	}
}

// notRoot runs as a user who owns nothing of its image.
type notRoot struct{ testSystem }

func (s notRoot) Container(node int, peers []docker.Peer) docker.Container {
	c := s.testSystem.Container(node, peers)
	c.User = "1000"
	return c
}

func TestAnyUserWritesItsDataDir(t *testing.T) {
	testsize.Long(t)
	t.Parallel()
	for _, faulty := range []bool{false, true} {
		d := onDisk{t, start(t, docker.Config{Nodes: 1, System: notRoot{}, FaultyDisks: faulty})}
		require.NoError(t, d.append("a", "", 1))
		require.Equal(t, 1, d.pages("a"))
	}
}
