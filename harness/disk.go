package harness

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Disk is what is wrong with a node's disk.
type Disk struct {
	// Rot spoils a record at once, and another one whenever so much time has
	// passed: one bit of it is not what was written. Only what has been durable
	// and is still in use is spoiled. 0: none.
	Rot time.Duration
	// Zero has Rot fill the record's page with zeros instead, see [PageSize].
	Zero bool
	// Lying has syncs succeed and make nothing durable. What they were to write becomes so
	// by its age, or by a sync after the fault.
	Lying bool
	// Delay is how much longer it takes to make something durable.
	Delay time.Duration
	// Fails says, by [DiskCall], which calls fail. A process that ends because of that
	// is started again when none does any more: see [Crash].
	Fails [diskCalls]bool
	// Files are those that all of this strikes.
	Files Files
}

// PageSize is the unit in which files are written to a disk, in bytes.
const PageSize = 4096

// Failing reports whether any calls fail.
func (d Disk) Failing() bool { return slices.Contains(d.Fails[:], true) }

func (d Disk) String() string {
	if d == (Disk{}) {
		return "healthy"
	}
	var parts []string
	if d.Rot != 0 || d.Delay != 0 {
		parts = append(parts, fmt.Sprintf("rot %v, delay %v", d.Rot, d.Delay))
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
	}
	if d.Files != "" {
		parts = append(parts, "in "+string(d.Files))
	}
	return strings.Join(parts, ", ")
}

// DiskCall is a sort of call that a process makes to its disk.
type DiskCall int

// The calls that can fail.
const (
	// DiskRead reads from a file.
	DiskRead DiskCall = iota
	// DiskWrite changes the content or the size of a file. One that fails changes nothing.
	DiskWrite
	// DiskSync makes a file or a directory durable. One that fails is as on Linux: what it
	// was to write can still be read, no later sync writes it, and a loss of power takes it.
	DiskSync
	// DiskAllocate needs more space: it makes a file, or writes behind the last page of one.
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

// UnmarshalText reads what MarshalText wrote.
func (c *DiskCall) UnmarshalText(text []byte) error {
	i := slices.Index(diskCallNames[:], string(text))
	if i < 0 {
		return fmt.Errorf("%q is no call to a disk: there are %s", text, strings.Join(diskCallNames[:], ", "))
	}
	*c = DiskCall(i)
	return nil
}

// GivingUp is how long a process may take to end because of an error, if its disk is healed
// meanwhile: see [Crash].
const GivingUp = time.Second

var unintended = regexp.MustCompile(`(?m)^(\S+ )?(panic: runtime error|fatal error): `)

// Unintended reports whether a log, whose lines may begin with a time, says that the Go runtime
// has ended the program, for a nil pointer say. No error of a disk excuses that.
func Unintended(log []byte) bool { return unintended.Match(log) }

// Files is a pattern of [path.Match] for the end of a path, such as "*.log" or "wal/*".
// The empty one stands for all files.
type Files string

// Validate refuses a malformed pattern.
func (f Files) Validate() error {
	if _, err := path.Match(string(f), ""); err != nil {
		return fmt.Errorf("the files %q: %w", f, err)
	}
	return nil
}

// Match reports whether the file of that path is one of them.
func (f Files) Match(name string) bool {
	for more := f != ""; more; _, name, more = strings.Cut(name, "/") {
		if ok, _ := path.Match(string(f), name); ok { // a malformed one matches nothing
			return true
		}
	}
	return f == ""
}
