// Package ledger records what a node does with its files, in the same way for every kind of
// disk. It is the state behind [harness.FileWatcher].
package ledger

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
)

const (
	// leastStartUp is the shortest time for which a restarted process counts as starting. It
	// counts for longer if the first process took longer to be ready for the load.
	leastStartUp = time.Second
	// mostNames bounds the lists of names in a [harness.DiskUse].
	mostNames = 3
)

// Ledger is the record of one node. Times are nanoseconds on any one clock. The zero value is
// ready for use. It is not safe for concurrent use.
type Ledger struct {
	// NeedsReadBack is set for a disk that sees all reads, and beside which a node can keep data. A
	// restarted node must then read back a file of the load even if the faults left none of them.
	NeedsReadBack bool

	started, loaded, touched bool
	restarted                bool // after writes under load
	readBack                 bool // some file was both written under load and read

	firstStart int64
	startUp    time.Duration
	running    int64 // when the start-up of the latest process ends

	writes, bytes uint64
	written       []*File // the first files written under load
	survivors     []*File
	lost          map[string]harness.LostFile
	hits          hits
}

// File is the record of one file. It follows the file through renames.
type File struct {
	name           string
	writes, bytes  uint64
	read, survived bool
}

// Read notes that the node has read from a file, or has opened it only to read.
func (l *Ledger) Read(f *File) { f.read, l.readBack = true, l.readBack || f.writes > 0 }

func (f *File) unread() bool { return f.survived && !f.read }

// Start notes that a process starts. Call [Ledger.Survived] for the files that it finds.
func (l *Ledger) Start(now int64) {
	if !l.started {
		l.started, l.firstStart = true, now
	}
	if l.loaded {
		l.running, l.restarted = now+int64(l.startUp), l.writes > 0
	}
}

// Survived notes that a new process finds a file that is not empty.
func (l *Ledger) Survived(f *File, name func() string) {
	if f.writes > 0 && !f.survived {
		f.survived, f.name = true, name()
		l.survivors = append(l.survivors, f)
	}
}

// Load notes that the load begins.
func (l *Ledger) Load(now int64) {
	l.loaded, l.running, l.startUp = true, now, leastStartUp
	if l.started {
		l.startUp = max(leastStartUp, time.Duration(now-l.firstStart))
	}
}

// Write notes a write to a file. It calls name only if it needs the name.
func (l *Ledger) Write(now int64, f *File, bytes int, name func() string) {
	l.touched = true
	if !l.loaded || now < l.running || bytes == 0 {
		return
	}
	if f.writes == 0 && len(l.written) < mostNames {
		f.name = name()
		l.written = append(l.written, f)
	}
	l.readBack = l.readBack || f.read
	l.writes, l.bytes = l.writes+1, l.bytes+uint64(bytes)
	f.writes, f.bytes = f.writes+1, f.bytes+uint64(bytes)
}

// Use returns what was written under load. Node, Dir and Links are left to the caller.
func (l *Ledger) Use() harness.DiskUse {
	use := harness.DiskUse{Untouched: !l.touched, Writes: l.writes, Bytes: l.bytes, StartUp: l.startUp}
	for _, f := range l.survivors {
		if f.unread() {
			use.Writes, use.Bytes = use.Writes-f.writes, use.Bytes-f.bytes
			use.Unread = append(use.Unread, f.name)
		}
	}
	for _, f := range l.written {
		if !f.unread() {
			use.Written = append(use.Written, f.name)
		}
	}
	// A node that restarts without reading anything back has only logs here, also in its newer files.
	if l.restarted && !l.readBack && (l.NeedsReadBack || len(l.survivors) > 0) {
		use.Writes, use.Bytes, use.Written, use.Unread = 0, 0, nil, append(use.Unread, use.Written...)
	}
	use.Written, use.Unread = Few(use.Written), Few(use.Unread)
	return use
}

// Few sorts names, and returns as many distinct ones as a [harness.DiskUse] lists.
func Few(names []string) []string {
	slices.Sort(names)
	names = slices.Compact(names)
	return names[:min(len(names), mostNames)]
}

// LosePower begins the record of a loss of power, in place of the one before.
func (l *Ledger) LosePower() { l.lost = nil }

// Lose notes that bytes of a file are gone.
func (l *Ledger) Lose(name string, bytes uint64) {
	if bytes > 0 {
		l.change(name, func(f *harness.LostFile) { f.Bytes += bytes })
	}
}

// Undo notes that the creation, renaming or removal of a name was undone.
func (l *Ledger) Undo(name string) { l.change(name, func(f *harness.LostFile) { f.Undone = true }) }

func (l *Ledger) change(name string, do func(*harness.LostFile)) {
	if l.lost == nil {
		l.lost = map[string]harness.LostFile{}
	}
	f := l.lost[name]
	f.Name = name
	do(&f)
	l.lost[name] = f
}

// Lost returns what the latest loss of power took, the largest loss first. Node is left to
// the caller.
func (l *Ledger) Lost() []harness.LostFile {
	return slices.SortedFunc(maps.Values(l.lost), func(a, b harness.LostFile) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.Name, b.Name))
	})
}

// Of sets the node of some losses, and returns them.
func Of(node int, lost []harness.LostFile) []harness.LostFile {
	for i := range lost {
		lost[i].Node = node
	}
	return lost
}
