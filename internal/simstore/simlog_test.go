package simstore

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/replica"
)

// logOn puts a log with these bytes on a disk, and reads it as a start does.
func logOn(disk *sim.Disk, data []byte) *simLog {
	disk.Remove(logFile)
	disk.Append(logFile, data)
	l := newLog(disk)
	l.replay(data)
	return l
}

// spans are where the newest entries of a log are.
func spans(l *simLog) map[string][2]int {
	all := make(map[string][2]int)
	for key, e := range l.newest {
		all[key] = [2]int{e.from, e.to}
	}
	return all
}

func someDisk(t testing.TB) *sim.Disk {
	w, err := sim.New(sim.Config{System: New(profile(t, "abd", 3)), Nodes: 3})
	require.NoError(t, err)
	return w.Node(0).(*node).disk
}

// sampleWrites are a write, a tombstone, an empty value, a record with ballots, one
// with siblings, and a record that is taken out.
func sampleWrites() []replica.Write {
	first, last := replica.Dot{Node: 1, Boot: 2, Seq: 3}, replica.Dot{Node: 1, Boot: 3, Seq: 1}
	siblings := replica.Siblings{
		Context: replica.Context{{First: first, Last: last}},
		Values:  []replica.Sibling{{Dot: first, Value: []byte("v")}, {Dot: last}},
		Born:    first,
	}
	return []replica.Write{
		{Key: "a", Record: replica.Record{Stamp: replica.Stamp{Counter: -1, Node: 2, Boot: 300, Seq: 1}, Value: []byte("old")}},
		{Key: "b", Record: replica.Record{Stamp: replica.Stamp{Counter: 1 << 60, Node: 1, Boot: 1, Seq: 2}, Deleted: true}},
		{Key: "f", Record: replica.Record{Stamp: replica.Stamp{Counter: 1}}},
		{Key: "a", Record: replica.Record{Stamp: replica.Stamp{Counter: 7, Node: 2, Boot: 300, Seq: 2}, Value: []byte("new")}},
		{Key: "c", Record: replica.Record{Stamp: replica.Stamp{Counter: 8}, Value: []byte("v"), Ballots: &replica.Ballots{
			Promise: replica.Stamp{Counter: 11, Node: 1, Boot: 2, Seq: 3}, Accepted: replica.Stamp{Counter: 10, Node: 2}, Before: []replica.Stamp{{Counter: 7, Seq: 9}, {Counter: 2}}}}},
		{Key: "e", Record: siblings.Record()},
		{Key: "d", Record: replica.Record{Stamp: replica.Stamp{Counter: 9}, Value: []byte("stray")}},
		{Key: "d"},
	}
}

// sampleLog is a log of two starts and the sample writes.
func sampleLog(t testing.TB) (*simLog, []byte) {
	l := logOn(someDisk(t), nil)
	l.boot = 298
	l.start()
	l.start()
	for _, w := range sampleWrites() {
		l.append(w)
	}
	return l, l.disk.Read(logFile)
}

func TestLogReadsWhatWasWritten(t *testing.T) {
	written, data := sampleLog(t)
	read := logOn(someDisk(t), data)
	require.Equal(t, len(data), read.size)
	require.Equal(t, uint64(300), read.boot)
	require.Equal(t, spans(written), spans(read))
	newest := make(map[string]replica.Record)
	for _, w := range sampleWrites() {
		newest[w.Key] = w.Record
	}
	for key, want := range newest {
		got, ok, err := read.Get(key)
		require.NoError(t, err)
		require.Equal(t, key != "d", ok)
		require.Equal(t, want, got)
	}
}

// Wherever the log is cut, exactly the entries before are read.
func TestLogEndsWhereItIsCut(t *testing.T) {
	l, data := sampleLog(t)
	entries := entriesOf(t, data)
	require.Len(t, entries, 10)
	for at := range data {
		good := 0
		for _, e := range entries {
			if e.end <= at {
				good = e.end
			}
		}
		require.Equal(t, good, logOn(l.disk, data[:at]).size, "cut at %d", at)
		require.NoError(t, checkRest(data[good:at]))
	}
}

// entryAt is where an entry of a log begins, where its trailer does, and where both
// end.
type entryAt struct{ begin, trailer, end int }

func entriesOf(t *testing.T, data []byte) (all []entryAt) {
	for at := 0; at < len(data); {
		key, _, size, err := readEntry(data[at:])
		require.NoError(t, err)
		e := entryAt{at, at + size, at + size + trailerSize(len(key))}
		all = append(all, e)
		at = e.end
	}
	return all
}

// Whichever bit of the log is turned, everything else is read, and of the entry
// it is in the key is known to be lost, if no later entry has it.
func TestLogKnowsWhatIsDamaged(t *testing.T) {
	sample, data := sampleLog(t)
	disk := someDisk(t)
	for _, e := range entriesOf(t, data) {
		for at := e.begin; at < e.end; at++ {
			for bit := range 8 {
				bad := append([]byte(nil), data...)
				bad[at] ^= 1 << bit
				l := logOn(disk, bad)
				require.Equal(t, len(data), l.size, "turned at %d", at)
				require.Equal(t, uint64(300), l.boot)
				require.Equal(t, spans(sample), spans(l))
				for key, where := range l.newest {
					_, _, err := l.Get(key)
					damaged := errors.Is(err, replica.ErrCorrupt)
					require.Equal(t, where.from == e.begin && at < e.trailer, damaged, "key %q, turned at %d", key, at)
				}
			}
		}
	}
}

// An entry that is damaged together with its trailer is not taken for the torn end of
// the log, unless it is the end.
func TestLogDamagedBeyondRepair(t *testing.T) {
	l, data := sampleLog(t)
	entries := entriesOf(t, data)
	for i, e := range entries {
		bad := append([]byte(nil), data...)
		bad[e.begin+5] ^= 1
		bad[e.end-1] ^= 1
		good := logOn(l.disk, bad).size
		require.Equal(t, e.begin, good)
		if i == len(entries)-1 {
			require.NoError(t, checkRest(bad[good:]))
		} else {
			require.ErrorContains(t, checkRest(bad[good:]), "begin with an empty disk")
		}
	}
}

// A removal is an entry like any other: it shows at once, survives when it is
// whole, and is undone when it was torn off.
func TestLogRemoves(t *testing.T) {
	l := logOn(someDisk(t), nil)
	scanned := func(l *simLog) (keys []string) {
		require.NoError(t, l.Scan(0, func(key string, _ replica.Stamp, _ error) bool {
			keys = append(keys, key)
			return true
		}))
		return keys
	}
	l.append(replica.Write{Key: "a", Record: replica.Record{Stamp: replica.Stamp{Counter: 1}}})
	l.append(replica.Write{Key: "b", Record: replica.Record{Stamp: replica.Stamp{Counter: 2}}})
	require.Len(t, scanned(l), 2)
	before := l.size
	l.append(replica.Write{Key: "a"}, replica.Write{Key: "a"}) // the second changes nothing
	_, ok, _ := l.Get("a")
	require.False(t, ok)
	require.Equal(t, []string{"b"}, scanned(l))

	data := l.disk.Read(logFile)
	for size, want := range map[int]int{len(data): 1, before: 2, before + 3: 2} {
		require.Len(t, scanned(logOn(l.disk, data[:size])), want)
	}
}

func FuzzLog(f *testing.F) {
	l, data := sampleLog(f)
	f.Add(data)
	f.Add(data[:len(data)-1])
	f.Add([]byte{6, 0, 0, 0, 1, 'k'})
	f.Fuzz(func(t *testing.T, data []byte) {
		first := logOn(l.disk, data)
		again := logOn(l.disk, data[:first.size])
		require.Equal(t, first.size, again.size, "what was read must be whole")
		require.Equal(t, first.boot, again.boot)
	})
}

func TestLogKnowsWhatALossOfPowerLeaves(t *testing.T) {
	l := logOn(someDisk(t), nil)
	sizes := []int{0}
	for counter := range int64(3) {
		l.append(replica.Write{Key: "a", Record: replica.Record{Stamp: replica.Stamp{Counter: counter + 1}, Value: []byte("v")}})
		sizes = append(sizes, l.size)
	}
	for writes, size := range sizes {
		l.synced(size)
		now, synced, err := l.versions("a")
		require.NoError(t, err)
		require.EqualValues(t, 3, now.stamp.Counter)
		require.EqualValues(t, writes, synced.stamp.Counter, "after %d writes were synced", writes)
	}
}
