package engine

import (
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// operations are what can be done with files, and whether anybody does it here.
var operations = []struct {
	name string
	kind errorfs.OpKind
	used bool
}{
	{"create", errorfs.OpCreate, true},
	{"link", errorfs.OpLink, false},
	{"open", errorfs.OpOpen, true},
	{"open dir", errorfs.OpOpenDir, true},
	{"remove", errorfs.OpRemove, true},
	{"remove all", errorfs.OpRemoveAll, false},
	{"rename", errorfs.OpRename, true},
	{"reuse", errorfs.OpReuseForWrite, true},
	{"make dir", errorfs.OpMkdirAll, true},
	{"lock", errorfs.OpLock, true},
	{"list", errorfs.OpList, true},
	{"preallocate", errorfs.OpFilePreallocate, false},
	{"stat", errorfs.OpStat, true},
	{"disk usage", errorfs.OpGetDiskUsage, true},
	{"close", errorfs.OpFileClose, true},
	{"read", errorfs.OpFileRead, true},
	{"read at", errorfs.OpFileReadAt, true},
	{"write", errorfs.OpFileWrite, true},
	{"write at", errorfs.OpFileWriteAt, false},
	{"file stat", errorfs.OpFileStat, true},
	{"sync", errorfs.OpFileSync, true},
	{"sync data", errorfs.OpFileSyncData, true},
	{"sync to", errorfs.OpFileSyncTo, false},
	{"flush", errorfs.OpFileFlush, false},
}

// nthFails is a disk in memory on which the nth operation of a kind fails, once or
// until it is mended.
type nthFails struct {
	vfs.FS
	mem  *vfs.MemFS
	kind errorfs.OpKind
	err  error

	mu    sync.Mutex
	left  int // till the operation that fails
	lasts bool
	hit   bool

	compacted atomic.Bool
}

func newNthFails(kind errorfs.OpKind, n int, lasts bool, err error) *nthFails {
	d := &nthFails{mem: vfs.NewCrashableMem(), kind: kind, err: err, left: n, lasts: lasts}
	d.FS = errorfs.Wrap(tornFS{d.mem, d}, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileWrite { // see tornFile
			return nil
		}
		return d.next(op.Kind, op.Path)
	}))
	return d
}

// next counts an operation, and returns its error.
func (d *nthFails) next(kind errorfs.OpKind, name string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if kind != d.kind {
		return nil
	}
	d.left--
	if d.left == 0 || d.left < 0 && d.lasts {
		d.hit = true
		return fmt.Errorf("injected at %s: %w", name, d.err)
	}
	return nil
}

func (d *nthFails) mend() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.left, d.lasts = min(d.left, 0), false
}

// state says whether an operation has failed, and whether reading does.
func (d *nthFails) state() (hit, reads bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.hit, d.kind.ReadOrWrite() == errorfs.OpIsRead && (d.lasts || d.left >= 0)
}

// tornFS adds what errorfs does not do: a write that fails leaves half of the bytes,
// and a file can fail to close.
type tornFS struct {
	vfs.FS
	disk *nthFails
}

func (fs tornFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if c == "pebble-compaction" {
		fs.disk.compacted.Store(true)
	}
	f, err := fs.FS.Create(name, c)
	return tornFile{f, name, fs.disk}, err
}

func (fs tornFS) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := fs.FS.ReuseForWrite(old, name, c)
	return tornFile{f, name, fs.disk}, err
}

type tornFile struct {
	vfs.File
	name string
	disk *nthFails
}

func (f tornFile) Write(p []byte) (int, error) {
	if err := f.disk.next(errorfs.OpFileWrite, f.name); err != nil {
		n, _ := f.File.Write(p[:len(p)/2])
		return n, err
	}
	return f.File.Write(p)
}

func (f tornFile) Close() error {
	return errors.Join(f.File.Close(), f.disk.next(errorfs.OpFileClose, f.name))
}

// Whichever operation on a file fails, and however: the process stays, every write
// that was told to be durable can be read, at once and after a crash, and once the disk
// works the engine does. Nothing of Pebble is left behind: the bubble ends only when
// every goroutine has.
func TestEveryOperationFails(t *testing.T) {
	testsize.Long(t)
	for _, op := range operations {
		for _, how := range []struct {
			name  string
			lasts bool
			err   error
		}{{"bad once", false, syscall.EIO}, {"full for a while", true, syscall.ENOSPC}} {
			t.Run(op.name+"/"+how.name, func(t *testing.T) {
				t.Parallel()
				failed := 0
				for hit := true; hit; {
					synctest.Test(t, func(t *testing.T) {
						d := newNthFails(op.kind, failed+1, how.lasts, how.err)
						newLife(t, d).live()
						hit, _ = d.state()
						require.True(t, hit || d.compacted.Load(), "nothing was compacted")
					})
					if hit {
						failed++
					}
				}
				t.Logf("%d operations", failed)
				require.Equal(t, op.used, failed > 0, "%d operations have failed", failed)
			})
		}
	}
}

// life is that of a store on a disk that fails.
type life struct {
	*testing.T
	disk    *nthFails
	engine  *Engine
	durable map[string]int64 // by key: the last write that was told to be
}

func newLife(t *testing.T, d *nthFails) *life {
	return &life{T: t, disk: d, durable: make(map[string]int64)}
}

// live writes until logs, tables and compactions have been there, with a restart in
// the middle and a crash at the end.
func (l *life) live() {
	l.open()
	for seq := uint64(1); seq <= 14; seq++ {
		l.write(seq)
	}
	l.close()
	l.open()
	for seq := uint64(1); seq <= 4; seq++ {
		l.write(seq)
	}
	synctest.Wait() // for compactions
	l.check()
	l.disk.mend()
	l.check()
	crashed := l.disk.mem.CrashClone(vfs.CrashCloneCfg{})
	l.close()
	var err error
	l.engine, err = Open("data", Options{FS: crashed})
	require.NoError(l, err)
	l.check()
	require.NoError(l, l.engine.Close())
}

// open starts the store, again if the disk prevents it.
func (l *life) open() {
	o := Options{Fsync: true, FS: l.disk, MemTableSize: 32 << 10, CacheSize: 1 << 20}
	var err error
	if l.engine, err = Open("data", o); err != nil {
		require.ErrorIs(l, err, l.disk.err)
		l.disk.mend()
		l.engine, err = Open("data", o)
	}
	require.NoError(l, err)
}

func (l *life) close() {
	if err := l.engine.Close(); err != nil {
		require.ErrorIs(l, err, l.disk.err)
	}
}

// check reads what is durable.
func (l *life) check() {
	for key, n := range l.durable {
		got, ok, err := l.engine.Get(key)
		if _, reads := l.disk.state(); err != nil && reads {
			require.ErrorIs(l, err, l.disk.err)
			continue
		}
		require.NoError(l, err, key)
		require.True(l, ok, key)
		require.GreaterOrEqual(l, got.Stamp.Counter, n, key)
	}
}

// write writes once. If that fails, so does the next until the disk is mended.
func (l *life) write(seq uint64) {
	key := strconv.Itoa(int(seq % 12))
	n := int64(len(l.durable)) + int64(seq) + l.durable[key]
	w := write(key, n, string(make([]byte, 8<<10)))
	_ = l.engine.Apply(seq, w) // await tells
	err := await(l.engine, seq)
	if err == nil {
		l.durable[key] = n
		return
	}
	require.ErrorIs(l, err, l.disk.err)
	l.check()
	require.ErrorIs(l, l.engine.Apply(seq, w), l.disk.err)
	l.disk.mend()
	awaitResume(l.engine)
	l.check()
}
