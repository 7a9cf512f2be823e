package machine

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
)

// A file is what a plain slice of bytes would be. Power that fails leaves it as it was
// after one of the writes since the last sync, but for sectors of the next one.
func TestFileContent(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		var now int64
		f, r := &inode{kind: regularFile}, random.Stream(rapid.Uint64().Draw(t, "seed"), forPower, 0, 0)
		states := [][]byte{nil} // since the last sync
		offset := rapid.IntRange(0, 3*blockSize)
		for i := range 30 {
			now += int64(time.Millisecond)
			latest := bytes.Clone(states[len(states)-1])
			grow := func(n int) { latest = append(latest, make([]byte, max(0, n-len(latest)))...) }
			switch rapid.IntRange(0, 9).Draw(t, "what") {
			case 0:
				size := offset.Draw(t, "size")
				f.truncate(now, int64(size))
				grow(size)
				latest = latest[:size]
			case 1:
				f.synced(f.unsynced.Seq())
				states = nil
			case 2:
				f.losePower(harness.LoseAny, &r)
				latest = content2bytes(&f.content)
				require.True(t, survives(latest, states))
				states = nil
			default:
				off, b := offset.Draw(t, "offset"), bytes.Repeat([]byte{byte(i + 1)}, rapid.IntRange(1, 2*blockSize).Draw(t, "length"))
				f.write(now, b, int64(off))
				grow(off + len(b))
				copy(latest[off:], b)
			}
			states = append(states, latest)
			require.True(t, bytes.Equal(latest, content2bytes(&f.content)), "step %d", i)
		}
	})
}

func content2bytes(c *content) []byte {
	b := make([]byte, c.size+10)
	return b[:c.readAt(b, 0)]
}

// survives reports whether got is one of the states, or has some sectors of the next.
func survives(got []byte, states [][]byte) bool {
	for i, s := range states {
		if bytes.Equal(got, s) {
			return true
		}
		if i+1 == len(states) {
			break
		}
		next, torn := states[i+1], len(got) >= len(s) && len(got) <= max(len(s), len(states[i+1]))
		for off := 0; off < len(got) && torn; off += sector {
			part := func(b []byte) []byte { // what is missing is zero
				p := make([]byte, sector)
				if off < len(b) {
					copy(p, b[off:])
				}
				return p
			}
			torn = bytes.Equal(part(got), part(s)) || bytes.Equal(part(got), part(next))
		}
		if torn {
			return true
		}
	}
	return false
}

// newDisk is the disk of a machine of its own, with what a program does to it.
func newDisk(t *testing.T, seed uint64) (*Machine, *events, func(name string) *inode) {
	c, clock := newCluster(t, 1, seed)
	m := c.Machine(0)
	return m, clock, func(name string) *inode {
		p, e := m.disk.root.find(name, true)
		require.Equal(t, success, e)
		if p.file == nil {
			p.file = m.disk.inode(regularFile, 0)
			m.disk.change(clock.now, p.file, p)
		}
		return p.file
	}
}

func syncFile(m *Machine, clock *events, f *inode) {
	at, done := m.disk.startSync(clock.now, m.c.cfg.Sync, f)
	clock.At(at, done)
	clock.run(time.Duration(at))
}

// A file that replaces another is there after a loss of power if its directory was
// synced, and one of the two in any case.
func TestNames(t *testing.T) {
	for _, synced := range []bool{true, false} {
		found := map[string]int{}
		for seed := range uint64(50) {
			m, clock, open := newDisk(t, seed)
			require.NoError(t, m.WriteFile("/data/f", []byte("old")))
			f := open("/data/new")
			f.write(clock.now, []byte("new"), 0)
			syncFile(m, clock, f)
			dir := open("/data")
			m.disk.change(clock.now, f, place{dir: dir, name: "new"}, place{dir, "f", f})
			if synced {
				syncFile(m, clock, dir)
			}
			m.LosePower()
			b, err := m.ReadFile("/data/f")
			require.NoError(t, err)
			_, err = m.ReadFile("/data/new")
			found[fmt.Sprintf("%s, new is there: %v", b, err == nil)]++
		}
		if synced {
			require.Equal(t, map[string]int{"new, new is there: false": 50}, found)
		} else {
			require.Len(t, found, 2)
			require.NotZero(t, found["old, new is there: true"])
		}
	}
}

// What a loss of power does is told by what the files are afterwards.
func TestUnsyncedIsFelt(t *testing.T) {
	m, clock, open := newDisk(t, 1)
	f := open("/log")
	for range 100 {
		f.write(clock.now, []byte("a record"), f.size)
	}
	syncFile(m, clock, f)
	m.LosePower()
	require.Zero(t, m.Felt().Unsynced)
	require.Zero(t, m.Felt().Lost)
	for range 100 {
		f.write(clock.now, []byte("a record"), f.size)
	}
	m.LosePower()
	felt := m.Felt()
	require.EqualValues(t, 100, felt.Unsynced)
	require.EqualValues(t, 100-(f.size-800)/8, felt.Lost)
	require.Positive(t, felt.Lost)
	require.Zero(t, m.ProbeDisk().Spared)

	f.write(clock.now, []byte("a record"), f.size)
	clock.run(time.Duration(clock.now + 2*writeBack))
	m.LosePower()
	require.Equal(t, felt, m.Felt(), "it was written back meanwhile")
}

func TestBadDisk(t *testing.T) {
	m, clock, open := newDisk(t, 1)
	healthy := m.ProbeDisk().Sync
	f := open("/f")
	want := bytes.Repeat([]byte{0, 0, 'x', 0}, 5000)
	f.truncate(clock.now, 1<<30)
	f.write(clock.now, want, 0)
	syncFile(m, clock, f)
	m.SetDisk(harness.Disk{Rot: time.Second, Delay: time.Minute})
	require.Greater(t, m.ProbeDisk().Sync, healthy+59*time.Second)
	clock.run(3500 * time.Millisecond)
	m.SetDisk(harness.Disk{})
	clock.run(10 * time.Second)

	got, bits := make([]byte, len(want)), 0
	f.readAt(got, 0)
	for i := range got {
		if got[i] != want[i] {
			bits++
		}
	}
	require.Equal(t, 4, bits)
	require.Equal(t, 4, m.ProbeDisk().Spoiled)
	require.EqualValues(t, 4, m.Felt().Damaged)
}

// A disk that is kinder than a real one hides bugs: all that may be lost is, with some seed.
func TestPowerTakesWhatItMay(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(50) {
		m, clock, open := newDisk(t, seed)
		f := open("/f")
		open("/later")
		at, done := m.disk.startSync(clock.now, m.c.cfg.Sync, f)
		clock.At(at, done)
		require.True(t, m.Syncing())
		f.write(clock.now, bytes.Repeat([]byte{1}, 2*sector), 0) // too late for that sync
		clock.run(4 * time.Second)
		m.LosePower()
		seen[fmt.Sprint("sectors: ", bytes.Count(content2bytes(&f.content), []byte{1})/sector)] = true
		_, err := m.ReadFile("/later")
		seen[fmt.Sprint("the later name: ", err == nil)] = true
	}
	require.ElementsMatch(t, []string{"sectors: 0", "sectors: 1", "sectors: 2", "the later name: true", "the later name: false"}, slices.Collect(maps.Keys(seen)))
}

func TestRotKeepsToItsFiles(t *testing.T) {
	m, clock, open := newDisk(t, 1)
	f := open("/f")
	f.write(clock.now, []byte("a record"), 0)
	syncFile(m, clock, f)
	for spoiled, files := range []harness.Files{"other", "f"} {
		m.SetDisk(harness.Disk{Rot: time.Hour, Files: files})
		require.Equal(t, spoiled, m.ProbeDisk().Spoiled)
	}
}
