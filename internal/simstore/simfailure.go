package simstore

import (
	"math"
	"time"

	"github.com/assay-chaos/assay/store/replica"
)

// This file is what a simulated node does about disk errors. As the real engine does, it fails all
// writes from the first error on, and takes them again when it has written its log anew. Retrying a
// sync would not do: the retry succeeds without writing the data of the failed one.
//
//	error ── wait ──▶ copy the log ── sync ──▶ rename the copy ── sync ──▶ take writes
//
// A new process cannot tell whether a sync of its predecessor failed, so it begins with the copy.

const (
	copyFile = "log.new"
	// copyToken is the sync of the copy. The sync of its new name has bootToken.
	copyToken = math.MaxUint64
	// rewriteDelay is the time from an error to the next attempt.
	rewriteDelay = 20 * time.Millisecond
)

// HandlesDiskErrors implements [sim.Fallible].
func (*System) HandlesDiskErrors() {}

// SyncFailed implements [sim.FallibleNode].
func (n *node) SyncFailed(_ uint64, err error) {
	n.syncing = false
	n.fail(err)
	if n.ready {
		n.carry()
	}
}

// fail gives up the writes that are not durable, and schedules a rewrite of the log.
func (n *node) fail(err error) {
	if n.failed == nil {
		n.host.Mark("disk-failed")
		n.host.Logf("the disk failed, and this node stores nothing until it recovers: %v", err)
	}
	n.failed, n.rewriteAt = err, n.host.Now()+rewriteDelay
	n.refuseWrites()
	n.alarm()
}

// refuseWrites reports all writes so far to the core as failed.
func (n *node) refuseWrites() {
	n.asked = n.written
	if n.ready {
		n.core.Failed(n.now(), n.written, n.failed)
	}
}

// rewriteIfDue begins the scheduled rewrite.
func (n *node) rewriteIfDue() {
	switch now := n.host.Now(); {
	case n.rewriteAt == 0:
		return
	case now < n.rewriteAt:
	case n.syncing: // if that sync fails, it drops the copy too
		n.rewriteAt = now + rewriteDelay
	default:
		n.rewriteAt = 0
		n.copyLog()
		return
	}
	n.alarm()
}

// copyLog writes the log to a new file. Every entry keeps its offset.
func (n *node) copyLog() {
	data, err := n.disk.TryReadPart(logFile, 0, int64(n.log.size))
	if err == nil {
		n.disk.Remove(copyFile)
		err = n.disk.TryAppend(copyFile, data)
	}
	if err != nil {
		n.fail(err)
		return
	}
	n.disk.Sync(copyToken)
}

// replaceLog makes the durable copy the log.
func (n *node) replaceLog() {
	n.disk.Rename(copyFile, logFile)
	if !n.ready {
		if err := n.log.start(); err != nil {
			n.fail(err)
			return
		}
	}
	n.disk.Sync(bootToken)
}

// opened is called when the whole log is durable, after a start or a rewrite.
func (n *node) opened() {
	if n.failed != nil {
		n.failed = nil
		n.log.synced(n.log.size)
		n.host.Mark("disk-recovered")
		n.host.Logf("the disk recovered")
	}
	if !n.ready {
		n.begin()
		return
	}
	n.core.Reopened()
	n.carry()
}

// fallibleLog is the log as the core reads it: with the errors of the disk. The harness reads the
// log itself.
type fallibleLog struct{ *simLog }

// Get implements [replica.Storage].
func (l fallibleLog) Get(key string) (replica.Record, bool, error) {
	if e := l.newest[key]; e != nil {
		if _, err := l.disk.TryReadPart(logFile, int64(e.from), int64(e.to)); err != nil {
			return replica.Record{}, false, err
		}
	}
	return l.simLog.Get(key)
}

// Scan implements [replica.Storage].
func (l fallibleLog) Scan(from uint64, f func(key string, s replica.Stamp, err error) bool) error {
	if _, err := l.disk.TryReadPart(logFile, 0, 0); err != nil {
		return err
	}
	return l.simLog.Scan(from, f)
}
