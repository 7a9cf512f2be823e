package overload

import (
	"os"
	"sync/atomic"
	"time"
)

const (
	// syncPeriod is how long the disk probe rests between two syncs.
	syncPeriod = 50 * time.Millisecond
	// slowSync is how long a sync must take to count. A rotating disk needs tens of milliseconds even when it is idle.
	slowSync = 100 * time.Millisecond
)

// A Log is a file to which the disk probe appends, as a store does to its write-ahead log.
type Log interface {
	Write(p []byte) (n int, err error)
	Sync() error
	Close() error
}

// OpenLog creates a file without a name in a directory, so even a killed harness leaves nothing there. It returns nil
// if it cannot, and the disk is then not measured.
func OpenLog(dir string) Log {
	f, err := os.CreateTemp(dir, "assay-sync-")
	if err != nil {
		return nil
	}

	if err := os.Remove(f.Name()); err != nil {
		f.Close()
		return nil
	}
	return f
}

// A diskProbe shows how long a node would have to wait for a sync. The kernel's I/O pressure does not, because a
// store that keeps a fast disk busy raises it as much as one long stall does.
type diskProbe struct {
	// began is the start of the sync in progress, or nil. The meter polls it, so a sync that never ends is measured too.
	began atomic.Pointer[int64]
}

// run syncs the log until quit is closed or the log fails, and then closes it.
func (p *diskProbe) run(log Log, now func() int64, quit <-chan struct{}) {
	defer log.Close()

	for {
		select {
		case <-time.After(syncPeriod):
		case <-quit:
			return
		}

		if err := p.sync(log, now()); err != nil {
			return
		}
	}
}

func (p *diskProbe) sync(log Log, at int64) error {
	p.began.Store(&at)
	defer p.began.Store(nil)

	// A sync of an unchanged file would not wait for the file system's journal.
	if _, err := log.Write([]byte{0}); err != nil {
		return err
	}
	return log.Sync()
}

// stalledSince returns the start of the sync that is in progress at some time, if that has become slow.
func (p *diskProbe) stalledSince(at int64) (since int64, stalled bool) {
	began := p.began.Load()
	if began == nil || time.Duration(at-*began) < slowSync {
		return 0, false
	}
	return *began, true
}
