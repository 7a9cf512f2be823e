package machine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
)

// The durable files are those that a power loss leaves, and listing them changes nothing.
func TestFilesPredictPowerLoss(outer *testing.T) {
	property.Check(outer, func(t *rapid.T) {
		m, clock, open := newDisk(outer, 1)
		p := &process{m: m, c: m.c}
		for i := range rapid.IntRange(1, 25).Draw(t, "steps") {
			clock.now += int64(rapid.SampledFrom([]time.Duration{1, 2 * time.Second}).Draw(t, "pause"))
			p.now = clock.now
			name := fmt.Sprint("/tmp/", rapid.IntRange(0, 2).Draw(t, "file"))
			f, offset := open(name), rapid.Int64Range(0, 2*pageSize).Draw(t, "offset")
			switch rapid.IntRange(0, 6).Draw(t, "action") {
			case 0:
				f.truncate(clock.now, offset)
			case 1:
				_, done, _ := p.sync(&openFile{inode: f})
				done()
			case 2:
				f.syncFailed(f.unsynced.Seq())
			case 3:
				at, _ := m.disk.root.find(name, true)
				m.disk.change(clock.now, f, place{at.dir, at.name, nil}, place{at.dir, "0", f})
			default:
				f.write(clock.now, []byte(strings.Repeat(string(rune('a'+i)), 100)), offset)
			}
		}
		written, durable := m.Files(clock.now)
		again, _ := m.Files(clock.now)
		require.Equal(t, written, again)
		for _, f := range written {
			require.LessOrEqual(t, f.Unsynced, f.Size)
		}
		m.PowerOff(harness.LoseUnsynced)
		require.Equal(t, list(nil, "/", m.disk.root, clock.now), durable)
	})
}

func TestUnsyncedBytesCountOnce(t *testing.T) {
	w := newWriter(t)
	w.write("synced", 0)
	require.Equal(t, success, w.sync())
	w.write("abcd", 4)
	w.write("ef", 7)
	w.write("g", 20)
	require.EqualValues(t, 6, w.f.inode.unsyncedBytes())
}

func TestSyncOfAFileLeavesItsNameToReordering(t *testing.T) {
	m, clock, open := newDisk(t, 1)
	p := &process{m: m, c: m.c, now: clock.now}
	f := open("/tmp/old")
	m.SyncDisk()
	at, _ := m.disk.root.find("/tmp/old", true)
	m.disk.change(clock.now, f, place{at.dir, "old", nil}, place{at.dir, "new", f})
	names := func(synced *inode) (paths []string) {
		_, done, _ := p.sync(&openFile{inode: synced})
		done()
		_, durable := m.Files(clock.now)
		for _, file := range append(durable, m.Reordered(clock.now)...) {
			if file.Inode == f.number {
				paths = append(paths, file.Path)
			}
		}
		return paths
	}
	require.Equal(t, []string{"/tmp/new", "/tmp/old"}, names(f))
	require.Equal(t, []string{"/tmp/new", "/tmp/new"}, names(at.dir))
}
