package machine

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// writer is a process with an open file, /tmp/f.
type writer struct {
	t *testing.T
	p *process
	f *openFile
}

func newWriter(t *testing.T) writer {
	m, _, open := newDisk(t, 1)
	return writer{t, &process{m: m, c: m.c}, &openFile{inode: open("/tmp/f")}}
}

// fail lets these calls fail, and no others.
func (w writer) fail(files harness.Files, calls ...harness.DiskCall) {
	d := harness.Disk{Files: files}
	for _, c := range calls {
		d.Fails[c] = true
	}
	w.p.m.SetDisk(d)
}

func (w writer) write(text string, off int64) {
	w.t.Helper()
	n, e := w.f.writeAt(w.p, []byte(text), off)
	require.Equal(w.t, success, e)
	require.Len(w.t, text, n)
}

func (w writer) sync() errno {
	_, done, e := w.p.sync(w.f)
	done()
	return e
}

// text is what the file holds, without its zeros.
func (w writer) text() string {
	return strings.ReplaceAll(string(content2bytes(&w.f.inode.content)), "\x00", "")
}

func TestFailedSync(t *testing.T) {
	for name, c := range map[string]struct {
		then func(writer)
		want string
	}{
		"another sync does not help":           {func(writer) {}, "old"},
		"nor does time":                        {func(w writer) { w.p.now += 2 * writeBack; w.f.inode.age(w.p.now) }, "old"},
		"what comes later lies behind a hole":  {func(w writer) { w.write("later", 2*pageSize) }, "oldlater"},
		"a page that is written again is kept": {func(w writer) { w.write("!", 3) }, "new!"},
		"what was cut off does not come back":  {func(w writer) { _ = w.p.truncate(w.f.inode, 0); w.write("x", pageSize) }, "x"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWriter(t)
			other := writer{t, w.p, &openFile{inode: w.f.inode}}
			w.write("old", 0)
			require.Equal(t, success, w.sync())
			w.fail("", harness.DiskSync)
			w.write("new", 0)
			w.write("more", pageSize)
			require.Equal(t, eIO, w.sync())
			w.fail("")
			require.Equal(t, "newmore", w.text(), "it is still in memory")
			require.Equal(t, eIO, other.sync(), "each descriptor is told")

			c.then(w)
			require.Equal(t, success, w.sync(), "it is told once")
			w.p.m.LosePower()
			require.Equal(t, c.want, w.text())
		})
	}
}

// A sync keeps what was written unless the disk lies about that file, and each lie is counted.
func TestLyingDisk(t *testing.T) {
	for _, c := range []struct {
		disk harness.Disk
		kept string
		lies int
	}{
		{harness.Disk{}, "new", 0},
		{harness.Disk{Lying: true}, "old", 1},
		{harness.Disk{Lying: true, Files: "*.log"}, "new", 0},
	} {
		w := newWriter(t)
		w.write("old", 0)
		require.Equal(t, success, w.sync())
		w.p.m.SetDisk(c.disk)
		w.write("new", 0)
		require.Equal(t, success, w.sync())
		require.EqualValues(t, c.lies, w.p.m.Felt().IgnoredSyncs)
		w.p.m.PowerOff(harness.LoseUnsynced)
		require.Equal(t, c.kept, w.text(), "what a loss of power leaves of a synced write, on %+v", c.disk)
	}
}

func TestFullDisk(t *testing.T) {
	w := newWriter(t)
	w.write("old", 0)
	w.fail("", harness.DiskAllocate)
	w.write("new", 0)
	n, e := w.f.writeAt(w.p, []byte("12345"), pageSize-2)
	require.Equal(t, success, e)
	require.Equal(t, 2, n, "as much as its last page takes")
	_, e = w.f.writeAt(w.p, []byte("345"), pageSize)
	require.Equal(t, eNOSPC, e)
	_, e = w.p.create(place{dir: w.p.m.disk.root, name: "g"}, regularFile)
	require.Equal(t, eNOSPC, e)
	require.Equal(t, success, w.sync())
	require.Equal(t, "new12", w.text())
}

func TestFilesOfAFault(t *testing.T) {
	for files, want := range map[harness.Files]errno{"": eIO, "f": eIO, "tmp/*": eIO, "/tmp/?": eIO, "*.log": success, "/f": success, "mp/f": success} {
		w := newWriter(t)
		w.fail(files, harness.DiskWrite)
		_, e := w.f.write(w.p, []byte("x"))
		require.Equal(t, want, e, files)
		require.Equal(t, want == success, w.text() == "x", files)
	}
}

func TestErrorsReachEveryCall(t *testing.T) {
	c := newCaller(t)
	c.f.sync = true
	c.fail("", harness.DiskSync)
	require.Equal(t, eIO, c.call("fd_write", 0, 0, 1, answer), "with O_SYNC")
	require.Equal(t, eIO, c.call("fd_pwrite", 0, 0, 1, 0, answer), "with O_SYNC")
	c.fail("", harness.DiskWrite)
	require.Equal(t, eIO, c.call("fd_filestat_set_size", 0, 0))
}

// An error of the disk excuses an end that the program has chosen, and only for a while.
func TestWhatAnErrorExcuses(t *testing.T) {
	for name, c := range map[string]struct {
		before, after string        // what it logs
		later         time.Duration // it ends, on a disk that was healed at once
		want          string
	}{
		"at the limit":             {later: harness.ShuttingDown, want: "EIO"},
		"any later":                {later: harness.ShuttingDown + 1},
		"the runtime gives up":     {after: "fatal error: sync: unlock of unlocked mutex"},
		"an earlier process's bug": {before: "panic: runtime error: index out of range", want: "EIO"},
	} {
		w := newWriter(t)
		w.p.m.log.Line(0, c.before)
		w.fail("", harness.DiskSync)
		require.Equal(t, eIO, w.sync())
		w.fail("")
		w.p.now += int64(c.later)
		w.p.m.log.Line(w.p.now, c.after)
		require.Equal(t, c.want, w.p.diskError(), name)
	}
}
