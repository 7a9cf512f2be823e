package harness

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Disk describes the faults of a node's disk.
type Disk struct {
	// Rot is the interval at which records are corrupted by a bit flip, starting immediately. Only
	// durable records that are still in use are corrupted. 0 disables it.
	Rot time.Duration
	// DamageLimit, if positive, makes Rot corrupt exactly that many different bytes or pages, as soon as
	// there is data for them. Rot is then the interval between attempts.
	DamageLimit int
	// Zero makes Rot fill the record's page with zeros instead. See [PageSize].
	Zero bool
	// Lying makes syncs succeed without making data durable. The data becomes durable with age, or
	// by a sync after the fault.
	Lying bool
	// Delay is the extra time that a sync takes.
	Delay time.Duration
	// Fails selects the calls that fail, indexed by [DiskCall]. A process that exits as a result is
	// restarted when no call fails any more. See [Crash].
	Fails [diskCalls]bool
	// Hangs selects the calls that block until the fault ends or their process does. Only reads,
	// syncs and writes of data can hang. If syncs hang too, a simulated world buffers a write that it
	// cannot block without stopping the whole process.
	Hangs [diskCalls]bool
	// Files selects the files that these faults affect.
	Files Files
}

// PageSize is the unit in which files are written to a disk, in bytes.
const PageSize = 4096

// Failing reports whether any calls fail.
func (d Disk) Failing() bool { return slices.Contains(d.Fails[:], true) }

// Hanging reports whether any calls hang.
func (d Disk) Hanging() bool { return slices.Contains(d.Hangs[:], true) }

func (d Disk) String() string {
	if d == (Disk{}) {
		return "healthy"
	}
	var parts []string
	if d.Rot != 0 || d.Delay != 0 {
		parts = append(parts, fmt.Sprintf("rot %v, delay %v", d.Rot, d.Delay))
	}
	if d.DamageLimit != 0 {
		parts = append(parts, fmt.Sprintf("damage limit %d", d.DamageLimit))
	}
	if d.Zero {
		parts = append(parts, "zeroing pages")
	}
	if d.Lying {
		parts = append(parts, "lying")
	}
	for c := range diskCalls {
		if d.Fails[c] {
			parts = append(parts, c.Errno()+" on "+c.String())
		}
		if d.Hangs[c] {
			parts = append(parts, "hanging on "+c.String())
		}
	}
	if d.Files != "" {
		parts = append(parts, "in "+string(d.Files))
	}
	return strings.Join(parts, ", ")
}

// DiskCall is a kind of disk operation.
type DiskCall int

// The calls that can fail.
const (
	// DiskRead reads from a file.
	DiskRead DiskCall = iota
	// DiskWrite changes the content or size of a file. A failed write changes nothing.
	DiskWrite
	// DiskSync makes a file or directory durable. After a failed sync, as on Linux, the data is
	// still readable, no later sync writes it, and a power loss drops it.
	DiskSync
	// DiskAllocate needs more space: it creates a file, or writes past a file's last page.
	DiskAllocate

	diskCalls
)

var diskCallNames = [diskCalls]string{"read", "write", "sync", "allocation"}

func (c DiskCall) String() string { return diskCallNames[c] }

// Errno names the error with which the call fails.
func (c DiskCall) Errno() string {
	if c == DiskAllocate {
		return "ENOSPC"
	}
	return "EIO"
}

// MarshalText writes the call's name.
func (c DiskCall) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText parses a call's name.
func (c *DiskCall) UnmarshalText(text []byte) error {
	i := slices.Index(diskCallNames[:], string(text))
	if i < 0 {
		return fmt.Errorf("unknown disk call %q: use one of %s", text, strings.Join(diskCallNames[:], ", "))
	}
	*c = DiskCall(i)
	return nil
}

// GivingUp is how long a process may take to react to a failed call after the fault has been healed. See [Crash].
const GivingUp = time.Second

// ShuttingDown is how long after a disk error a deliberate exit is still attributed to that error, if the disk has
// been healed. It leaves time for shutdown hooks, and for a container engine to notice the exit.
const ShuttingDown = time.Minute

// unintended matches the Go runtime's messages. Some of its panics lack the prefix "runtime error".
var unintended = regexp.MustCompile(`(?m)^(\S+ )?(fatal error: |panic: (runtime error: |interface conversion: |` +
	`assignment to entry in nil map|(close of|send on) (closed|nil) channel))`)

// Unintended reports whether a log shows a runtime error, such as a nil dereference. A disk error
// never excuses such a crash. The log's lines may begin with a timestamp.
func Unintended(log []byte) bool { return unintended.Match(log) }

// Files is a [path.Match] pattern for the end of a path, such as "*.log" or "wal/*". The empty
// pattern matches all files.
type Files string

// Validate returns an error if the pattern is malformed.
func (f Files) Validate() error {
	if _, err := path.Match(string(f), ""); err != nil {
		return fmt.Errorf("file pattern %q: %w", f, err)
	}
	return nil
}

// Match reports whether the path matches the pattern.
func (f Files) Match(name string) bool {
	for more := f != ""; more; _, name, more = strings.Cut(name, "/") {
		if ok, _ := path.Match(string(f), name); ok { // a malformed pattern matches nothing
			return true
		}
	}
	return f == ""
}

// PowerLoss selects which unsynced data a power loss drops.
type PowerLoss string

// The kinds of loss. All except LoseAny need [CanChooseLoss].
const (
	// LoseAny chooses at random: each file keeps a prefix of its writes and possibly part of the
	// next one, and the disk keeps a prefix of its directory changes.
	LoseAny PowerLoss = ""
	// LoseUnsynced drops all unsynced writes and directory changes.
	LoseUnsynced PowerLoss = "unsynced"
	// LoseSuffix keeps a random proper prefix of each file's writes. No write is torn, and directory
	// changes are kept.
	LoseSuffix PowerLoss = "prefix"
	// LoseTorn tears the last write of each file that can be torn: the beginning of that write and
	// all earlier writes are kept. Other files and directory changes are kept.
	LoseTorn PowerLoss = "torn"
	// LosePadded is LoseSuffix on a file system that makes a file's length durable before its data:
	// zeros take the place of the lost appends.
	LosePadded PowerLoss = "padded"
	// LoseNames undoes all unsynced creations, renames and removals. File contents are kept.
	LoseNames PowerLoss = "names"
	// LoseReordered undoes a random subset of the creations, renames and removals that POSIX does not
	// make durable: only a sync of its own directory saves a name. A change that builds on an undone
	// one is undone too. File contents are kept.
	LoseReordered PowerLoss = "reorder"
)

// ReorderedIn returns [LoseReordered] restricted to the changes of names that match a pattern, and
// to those that build on them.
func ReorderedIn(files Files) PowerLoss {
	if files == "" {
		return LoseReordered
	}
	return LoseReordered + ":" + PowerLoss(files)
}

// Reorders reports whether l is [LoseReordered] or a result of [ReorderedIn], and returns its pattern.
func (l PowerLoss) Reorders() (files Files, ok bool) {
	kind, pattern, _ := strings.Cut(string(l), ":")
	return Files(pattern), PowerLoss(kind) == LoseReordered
}

// Validate returns an error if l is neither one of the constants nor a valid result of [ReorderedIn].
func (l PowerLoss) Validate() error {
	if files, ok := l.Reorders(); ok {
		return files.Validate()
	}
	switch l {
	case LoseAny, LoseUnsynced, LoseSuffix, LoseTorn, LosePadded, LoseNames:
		return nil
	}
	return fmt.Errorf("%q is not a kind of data that a power loss can drop", string(l))
}

// An Alteration is an external change to a node's files. See [World.AlterDisk].
type Alteration struct {
	Op    AlterOp
	Files Files
	// Bytes is the most that [Truncate] removes, and Seed selects the file.
	Bytes int64
	Seed  uint64
}

// AlterOp is a kind of [Alteration].
type AlterOp string

// The alterations.
const (
	// TakeSnapshot copies the current contents of the files, and changes nothing.
	TakeSnapshot AlterOp = "snapshot"
	// Rollback restores the latest snapshot, once. Files created since then are removed.
	Rollback AlterOp = "rollback"
	// Truncate removes the end of one file, chosen at random and weighted by its amount of data.
	// Trailing zeros are removed but not counted, because logs are often preallocated.
	Truncate AlterOp = "truncate"
)

// Damage is what an [Alteration] changed, found by comparing the files before and after.
type Damage struct {
	Files []string // sorted
	Bytes uint64   // removed or changed
	// Hits has the changed range of each regular file among Files.
	Hits []DiskHit `json:",omitempty"`
}

// AddDamage records damage to stored data: the number of places, and the total bytes.
func (f *Felt) AddDamage(places int, bytes uint64) {
	f.Damaged += uint64(places)
	f.DamagedBytes += bytes
}

// Betrayed reports whether the node may have lost data that it had synced: its files were damaged,
// or its disk both ignored syncs and lost writes.
func (f Felt) Betrayed() bool { return f.Damaged > 0 || f.IgnoredSyncs > 0 && f.Lost+f.LostNames > 0 }

// A DiskSyncer is a [World] that can make everything that its nodes have written durable.
type DiskSyncer interface {
	SyncDisks(ctx context.Context) error
}
