package harness

import (
	"context"
	"io"
	"time"
)

// A TimedLogger is a [World] that knows when its nodes wrote each line of their logs.
type TimedLogger interface {
	// TimedLog is like [World.Log], but each line begins with the time at which the world received
	// it and a space. The time is on the executor's clock, in seconds with nine decimals, and never
	// decreases. A line without a time continues the line before it.
	TimedLog(ctx context.Context, node int) ([]byte, error)
}

// A LogFollower is a [TimedLogger] that keeps only the end of a long log in memory.
type LogFollower interface {
	TimedLogger
	// FollowLog writes the node's timed log to w: what it has now, and then all that is added. It
	// replaces an earlier writer, ignores write errors, and does not affect the run.
	FollowLog(node int, w io.Writer) error
}

// ReadLog returns a node's log, with times if the world is a [TimedLogger].
func ReadLog(ctx context.Context, w World, node int) ([]byte, error) {
	if t, ok := w.(TimedLogger); ok {
		return t.TimedLog(ctx, node)
	}
	return w.Log(ctx, node)
}

// An Overload is an interval in which the machine ran the harness late, had too few CPUs, or had a stalled disk.
type Overload struct {
	// From and To are nanoseconds on the world's clock, and in an [Account] on the history's.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Delay is the total time by which a periodic timer fired late, and Longest is its longest single delay.
	Delay   time.Duration `json:"delay_ns"`
	Longest time.Duration `json:"longest_ns"`
	// Pressure is how long at least one task was waiting for a CPU, or 0 if the kernel does not report it.
	Pressure time.Duration `json:"pressure_ns,omitempty"`
	// Contention is how long a busy task would have waited if all runnable tasks shared the CPUs equally.
	Contention time.Duration `json:"contention_ns,omitempty"`
	// DiskStall is how long the harness waited for those of its own syncs that took at least 100 ms.
	DiskStall time.Duration `json:"disk_stall_ns,omitempty"`
}

// Lost estimates how long a node could not run or sync. Delay alone is too low, because schedulers favor tasks
// that mostly sleep. Pressure alone is too high, because one waiting task is enough to raise it.
func (o Overload) Lost() time.Duration {
	return max(o.Delay, min(o.Pressure, o.Contention), o.DiskStall)
}

// An OverloadWatcher is a [World] whose timing depends on the load of the machine.
type OverloadWatcher interface {
	// WatchOverload measures until stop is called, once. The intervals are in order and do not overlap.
	WatchOverload() (stop func() []Overload)
}

// A LatencySpike is a sync or a message that a simulator has delayed far longer than usual, without any fault.
type LatencySpike struct {
	// From and To are nanoseconds on the world's clock, and in an [Account] on the history's.
	From int64 `json:"from"`
	To   int64 `json:"to"`
}

// A SpikeWatcher is a [World] whose random delays have no upper bound.
type SpikeWatcher interface {
	// WatchSpikes collects the delays of at least some length until stop is called, once.
	WatchSpikes(least time.Duration) (stop func() []LatencySpike)
}

// A FileWatcher is a [World] that observes the nodes' file operations. Its methods return
// [errors.ErrUnsupported] while it cannot.
type FileWatcher interface {
	// WatchFiles marks the beginning of the load: all earlier writes belong to the start-up.
	WatchFiles(ctx context.Context) error
	// DiskUse returns what a node has written since WatchFiles.
	DiskUse(ctx context.Context, node int) (DiskUse, error)
	// LostFiles returns what a node lost in its latest power loss, largest loss first.
	LostFiles(ctx context.Context, node int) ([]LostFile, error)
}

// DiskUse is what a node wrote under load to the files that disk faults act on. It shows whether
// such a fault could reach the node's data.
type DiskUse struct {
	Node int `json:"node"`
	// Dir is the directory that holds these files. It is empty if faults act on all files.
	Dir string `json:"dir,omitempty"`
	// ExtraDirs are the node's other data directories.
	ExtraDirs []string `json:"extra_dirs,omitempty"`
	// Untouched reports that the node never wrote, not even at start-up.
	Untouched bool `json:"untouched,omitempty"`
	// Writes and Bytes exclude the Unread files, and the first StartUp of each restarted process.
	// They are 0 for a node that restarted and read none of its files back.
	Writes  uint64        `json:"writes"`
	Bytes   uint64        `json:"bytes"`
	StartUp time.Duration `json:"start_up_ns"`
	// Written names the first few files that these writes went to.
	Written []string `json:"written,omitempty"`
	// Unread names a few files that were written under load, and that the node did not read
	// although it restarted: logs, for example.
	Unread []string `json:"unread,omitempty"`
	// Links are a few symbolic links that lead out of Dir, as "name -> target".
	Links []string `json:"links,omitempty"`
	// Outside names persistent files that the node wrote under load, and that its power losses could
	// not reach: one for each of a few directories. Logs and temporary files are left out.
	Outside []string `json:"outside,omitempty"`
}

// LostFile is what one file lost in one power loss.
type LostFile struct {
	Node int    `json:"node"`
	Name string `json:"name"`
	// Bytes is the number of written bytes that were lost.
	Bytes uint64 `json:"bytes"`
	// Undone reports that the creation, renaming or removal of this name was undone.
	Undone bool `json:"undone,omitempty"`
}

// DataLoss lists the files that lost data in one fault.
type DataLoss struct {
	// Files are the largest losses, in descending order. More counts the other files.
	Files []LostFile `json:"files"`
	More  int        `json:"more,omitempty"`
}

// dataLossOf returns the data that a fault discarded, if the fault has a method DataLoss() *DataLoss.
func dataLossOf(f Fault) *DataLoss {
	if l, ok := f.(interface{ DataLoss() *DataLoss }); ok {
		return l.DataLoss()
	}
	return nil
}

// A DiskHitter is a [World] that records where its disk faults act.
type DiskHitter interface {
	// TakeDiskHits returns what disk faults have done to a node since the previous call. The error is
	// [errors.ErrUnsupported] while the world cannot record that.
	TakeDiskHits(ctx context.Context, node int) (DiskHits, error)
}

// DiskHits are the places that a disk fault acted on.
type DiskHits struct {
	// Hits are the first ones, by node and then in time order. More counts the others.
	Hits []DiskHit `json:"hits"`
	More int       `json:"more,omitempty"`
}

// DiskHit is damage to one place in a file, or all calls on one file that a fault affected in the
// same way.
type DiskHit struct {
	Node   int        `json:"node"`
	Effect DiskEffect `json:"effect"`
	// File is the path as the node sees it. It is empty for a sync of the whole disk in the sim world.
	File string `json:"file"`
	// Offset is the first byte that was damaged, or that the first of the calls addressed. It is
	// [NoOffset] for a call that has none, such as a sync.
	Offset int64 `json:"offset"`
	// Bytes is the length of the damaged range, and 0 for calls.
	Bytes int64 `json:"bytes,omitempty"`
	// Calls counts the calls, and is 0 for damage.
	Calls int `json:"calls,omitempty"`
}

// NoOffset is the Offset of a [DiskHit] that concerns a whole file.
const NoOffset = -1

// DiskEffect is what a fault did to a file.
type DiskEffect string

// The effects of disk faults.
const (
	BitFlipped       DiskEffect = "bit-flip"
	PageZeroed       DiskEffect = "zeroing"
	FileTruncated    DiskEffect = "truncation"
	FileRolledBack   DiskEffect = "rollback"
	ReadFailed       DiskEffect = "read-error"
	WriteFailed      DiskEffect = "write-error"
	SyncFailed       DiskEffect = "sync-error"
	AllocationFailed DiskEffect = "no-space"
	SyncDelayed      DiskEffect = "slow-sync"
	SyncIgnored      DiskEffect = "ignored-sync"
	ReadHung         DiskEffect = "hung-read"
	WriteHung        DiskEffect = "hung-write"
	SyncHung         DiskEffect = "hung-sync"
)

// Failure returns the effect of a failed call.
func (c DiskCall) Failure() DiskEffect {
	return [diskCalls]DiskEffect{ReadFailed, WriteFailed, SyncFailed, AllocationFailed}[c]
}

// Hang returns the effect of a read, write or sync that hangs.
func (c DiskCall) Hang() DiskEffect { return [diskCalls]DiskEffect{ReadHung, WriteHung, SyncHung}[c] }
