package faultfs

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

// Files records what a node does with the files of its disk: see [harness.FileWatcher]. Its
// methods may be called concurrently.
type Files struct {
	root string // where this process finds the files
	// polled is set for a disk that does not see the node's calls. Writes are then inferred
	// from sizes and modification times, and reads are unknown.
	polled bool

	mu      sync.Mutex
	dir     string // where the node sees them
	ledger  ledger.Ledger
	byInode map[uint64]*ledger.File
	stamps  map[uint64]stamp // of the latest poll
	polling bool
	offline bool // the node has lost its power, and what changes is not its doing
}

type stamp struct{ size, modified int64 }

// origin is time 0 of the clock of the ledger and the journals.
var origin = time.Now()

func sinceOrigin() int64 { return onClock(time.Now()) }

func onClock(t time.Time) int64 { return int64(t.Sub(origin)) }

// walk visits all files below the root with their paths from there. It skips what vanishes meanwhile.
func (f *Files) walk(visit func(name string, ino uint64, info fs.FileInfo)) {
	_ = fs.WalkDir(os.DirFS(f.root), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return nil
		}
		if info, err := e.Info(); err == nil {
			visit(name, info.Sys().(*syscall.Stat_t).Ino, info)
		}
		return nil
	})
}

func (f *Files) of(ino uint64) *ledger.File {
	if f.byInode == nil {
		f.byInode = map[uint64]*ledger.File{}
	}
	if f.byInode[ino] == nil {
		f.byInode[ino] = new(ledger.File)
	}
	return f.byInode[ino]
}

// Start notes that a process is about to start, which sees the files at dir.
func (f *Files) Start(dir string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dir, f.offline = dir, false
	f.ledger.Start(sinceOrigin())
	if f.polled {
		return
	}
	f.walk(func(name string, ino uint64, info fs.FileInfo) {
		if file := f.byInode[ino]; file != nil && info.Size() > 0 {
			f.ledger.Survived(file, func() string { return path.Join(dir, name) })
		}
	})
}

// Watch notes that the load begins.
func (f *Files) Watch(dir string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.dir = dir; f.polled && !f.polling {
		f.polling = true
		f.poll()
		go f.keepPolling()
	}
	f.ledger.Load(sinceOrigin())
}

// keepPolling polls for as long as the agent lives, and spends a twentieth of the time on it at most.
func (f *Files) keepPolling() {
	const shortest, longest = 20 * time.Millisecond, 500 * time.Millisecond
	for pause := shortest; ; {
		time.Sleep(pause)
		f.mu.Lock()
		start := time.Now()
		f.poll()
		pause = min(max(shortest, 20*time.Since(start)), longest)
		f.mu.Unlock()
	}
}

// poll counts one write for each file that has changed: of the bytes by which the file has
// grown, or else of a page at most.
func (f *Files) poll() {
	if f.offline {
		return
	}
	stamps := make(map[uint64]stamp, len(f.stamps))
	f.walk(func(name string, ino uint64, info fs.FileInfo) {
		was, is := f.stamps[ino], stamp{info.Size(), info.ModTime().UnixNano()}
		if stamps[ino] = is; is == was || !info.Mode().IsRegular() {
			return
		}
		bytes := is.size - was.size
		if bytes <= 0 {
			bytes = min(is.size, pageSize)
		}
		f.ledger.Write(sinceOrigin(), f.of(ino), int(bytes), func() string { return path.Join(f.dir, name) })
	})
	f.stamps = stamps
}

// suspend stops the polling until the next Start, so that the disk can be unmounted.
func (f *Files) suspend() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.polling {
		f.poll()
	}
	f.offline = true
}

// created notes that an inode belongs to a new file.
func (f *Files) created(ino uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.byInode, ino)
}

// wiped notes that all inodes are free. Files that are then put into the volume directly may reuse them.
func (f *Files) wiped() {
	f.mu.Lock()
	defer f.mu.Unlock()
	clear(f.byInode)
}

func (f *Files) wrote(ino uint64, bytes int, name func() string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Write(sinceOrigin(), f.of(ino), bytes, func() string { return path.Join(f.dir, name()) })
}

func (f *Files) read(ino uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Read(f.of(ino))
}

// Use returns what the node has written to its data directories since Watch.
func (f *Files) Use(dirs []string) harness.DiskUse {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.polling {
		f.poll()
	}
	use := f.ledger.Use()
	if use.Dir = f.dir; len(dirs) > 1 {
		use.Dir, use.ExtraDirs = dirs[0], dirs[1:]
	}
	f.walk(func(name string, _ uint64, info fs.FileInfo) {
		if info.Mode()&fs.ModeSymlink == 0 {
			return
		}
		if target, err := os.Readlink(filepath.Join(f.root, name)); err == nil && leaves(dirs, path.Join(f.dir, name), target) {
			use.Links = append(use.Links, path.Join(f.dir, name)+" -> "+target)
		}
	})
	use.Links = ledger.Few(use.Links)
	return use
}

// leaves reports whether a symbolic link leads to a place outside dirs where data can be kept.
func leaves(dirs []string, link, target string) bool {
	if !path.IsAbs(target) {
		target = path.Join(path.Dir(link), target)
	}
	return !rootfs.Within(target, dirs...) && !rootfs.Within(target, "/dev", "/proc", "/run", "/var/run")
}

// names returns a path, from the root, for each inode.
func (f *Files) names() map[uint64]string {
	names := map[uint64]string{}
	f.walk(func(name string, ino uint64, _ fs.FileInfo) { names[ino] = name })
	return names
}

// losePower begins the record of a loss of power.
func (f *Files) losePower() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.LosePower()
}

// lose notes that bytes of a file are gone. Its path is from the root, or begins with the root.
func (f *Files) lose(name string, bytes uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Lose(f.seen(name), bytes)
}

// undo notes that a change of such a name was undone.
func (f *Files) undo(name string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.ledger.Undo(f.seen(name))
}

// seen returns a path as the node sees it.
func (f *Files) seen(name string) string { return path.Join(f.dir, strings.TrimPrefix(name, f.root)) }

// Lost returns what the latest loss of power took.
func (f *Files) Lost() []harness.LostFile {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ledger.Lost()
}
