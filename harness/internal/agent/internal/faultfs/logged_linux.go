package faultfs

import (
	"encoding/binary"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

// Logged stands in for a [Disk] where nothing can be mounted: the node's programs keep the undo
// logs themselves, in a directory. It can only lose its power.
//
// A log is named by the number of its file's inode, and a sync empties it. Before each write it
// gets the time, the offset, the length, the file's size, the bytes that are overwritten, and the
// time again. The file "synced" has the times at which all files were synced; a program that cannot
// keep its logs removes it. Numbers are 64 bits, little-endian; times are ns of CLOCK_MONOTONIC.
type Logged struct {
	Files Files

	volume, logs string

	mu     sync.Mutex
	failed time.Duration // when the power did, by that clock
	felt   harness.Felt
	spared int
}

// NewLogged returns the disk of a volume whose logs are in another directory. Call Reset first.
func NewLogged(volume, logs string) *Logged {
	return &Logged{Files: Files{root: volume, polled: true}, volume: volume, logs: logs}
}

func (l *Logged) synced() string { return filepath.Join(l.logs, "synced") }

// Reset begins with no logs, for a node of any user. The node's processes must be gone.
func (l *Logged) Reset() error {
	return errors.Join(emptyDir(l.logs), os.Chmod(l.logs, 0o777), os.WriteFile(l.synced(), nil, 0o600), os.Chmod(l.synced(), 0o666))
}

// Hold begins a loss of power: nothing becomes durable by its age any more. Syncs go on.
func (l *Logged) Hold() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var now unix.Timespec
	err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now)
	l.failed = time.Duration(now.Nano())
	return err
}

// Sync makes all writes so far durable, in the way that the node's programs note a sync of all files.
func (l *Logged) Sync() error {
	var now unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now); err != nil {
		return err
	}
	f, err := os.OpenFile(l.synced(), os.O_WRONLY|os.O_APPEND, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // the logs are void, so nothing will be lost
	} else if err != nil {
		return err
	}
	return errors.Join(binary.Write(f, binary.LittleEndian, now.Nano()), f.Close())
}

// LosePower drops unsynced data. The node's processes must be gone.
func (l *Logged) LosePower(rng *rand.Rand) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.Files.suspend()
	l.Files.losePower()
	times, err := os.ReadFile(l.synced())
	if errors.Is(err, fs.ErrNotExist) {
		l.spared++
		return l.Reset()
	} else if err != nil {
		return err
	}
	durable := int64(l.failed - disk.WriteBack)
	for i := range len(times) / 8 {
		durable = max(durable, number(times, i))
	}
	err = filepath.Walk(l.volume, func(path string, info fs.FileInfo, err error) error {
		if err != nil || !info.Mode().IsRegular() {
			return err
		}
		return l.rollBack(path, info, durable, newOutage(harness.LoseAny, rng))
	})
	return errors.Join(err, l.Reset())
}

// rollBack applies and discards the undo log of a file, which may have other names.
func (l *Logged) rollBack(path string, info fs.FileInfo, durable int64, o outage.Outage) error {
	name := filepath.Join(l.logs, strconv.FormatUint(info.Sys().(*syscall.Stat_t).Ino, 10))
	log, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	var u undoLog
	for _, w := range leadingTo(info.Size(), parseLog(log)) {
		u.pending.Add(w.at, w.write)
	}
	l.felt.Served[harness.DiskWrite] += uint64(max(u.pending.Len(), 1)) // at least
	u.commit(durable)
	if u.file, err = os.OpenFile(path, os.O_RDWR, 0); err != nil {
		return err
	}
	before := l.felt.LostBytes
	err = u.losePower(o, &l.felt)
	l.Files.lose(path, l.felt.LostBytes-before)
	return errors.Join(err, u.file.Close(), os.Remove(name))
}

func number(b []byte, i int) int64 { return int64(binary.LittleEndian.Uint64(b[8*i:])) }

// A loggedWrite is a record of a log.
type loggedWrite struct {
	write
	at int64 // Unix nanoseconds
}

// parseLog returns the writes of a log; none, if a kill has torn one of its records.
func parseLog(log []byte) (writes []loggedWrite) {
	const header, trailer, longest = 32, 8, 64 << 20
	for len(log) > 0 {
		if len(log) < header {
			return nil
		}
		at, off, length, size := number(log, 0), number(log, 1), number(log, 2), number(log, 3)
		end := header + max(min(length, size-off), 0)
		if uint64(length) > longest || int64(len(log)) < end+trailer || number(log[end:], 0) != at {
			return nil
		}
		old := make([]byte, length)
		copy(old, log[header:end])
		writes = append(writes, loggedWrite{write{patch: patch{off, old}, size: size}, at})
		log = log[end+trailer:]
	}
	return writes
}

// leadingTo returns the latest writes that explain a file's size without a gap. At a gap the file
// was opened with O_TRUNC, or its inode was another file's, or a write fell short.
func leadingTo(size int64, writes []loggedWrite) []loggedWrite {
	if last := len(writes) - 1; last >= 0 && writes[last].size == size && writes[last].end() > size {
		writes = writes[:last] // the process was killed before it
	}
	i := len(writes)
	for ; i > 0 && max(writes[i-1].size, writes[i-1].end()) == size; i-- {
		size = writes[i-1].size
	}
	return writes[i:]
}

// Wipe empties the disk. The node's processes must be gone.
func (l *Logged) Wipe() error { return errors.Join(emptyDir(l.volume), l.Reset()) }

// Felt returns the counts from power losses.
func (l *Logged) Felt() harness.Felt {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.felt
}

// Probe returns the disk's mechanism and how often its logs were unusable.
func (l *Logged) Probe() harness.DiskProbe {
	l.mu.Lock()
	defer l.mu.Unlock()
	return harness.DiskProbe{Spared: l.spared, Mechanism: "the program's undo log (directory changes are not lost)"}
}
