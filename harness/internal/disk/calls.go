package disk

import (
	"errors"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// The errors of failed calls.
var (
	ErrIO      = errors.New("input/output error")
	ErrNoSpace = errors.New("no space left on device")
)

// Errno returns the name of the disk error that err wraps, or "".
func Errno(err error) string {
	switch {
	case errors.Is(err, ErrIO):
		return harness.DiskWrite.Errno()
	case errors.Is(err, ErrNoSpace):
		return harness.DiskAllocate.Errno()
	}
	return ""
}

// Fails reports whether a call would fail now. It records nothing.
func (m *Model[T]) Fails(call harness.DiskCall, t T) bool { return m.fault.Fails[call] && m.Selects(t) }

// Admit counts a call, and returns nil, [ErrIO] or [ErrNoSpace]. The offset may be [harness.NoOffset].
func (m *Model[T]) Admit(call harness.DiskCall, t T, offset int64) error {
	if !m.Fails(call, t) {
		m.felt.Served[call]++
		return nil
	}
	m.felt.Failed[call]++
	m.hits.Affected(call.Failure(), t.Path(), offset)
	if call == harness.DiskAllocate {
		return ErrNoSpace
	}
	return ErrIO
}

// Room returns how many bytes fit at an offset without a new page, in a file of the given size.
func Room(size, offset int64) int64 {
	pages := (size + harness.PageSize - 1) / harness.PageSize
	return max(0, pages*harness.PageSize-offset)
}

// Allocate admits the allocation, if any, that n bytes at an offset need in a file of the given size.
// It returns how many of the bytes fit, and [ErrNoSpace] if those are fewer than n.
func (m *Model[T]) Allocate(t T, size, offset, n int64) (int64, error) {
	if room := Room(size, offset); n > room {
		if err := m.Admit(harness.DiskAllocate, t, offset+room); err != nil {
			return room, err
		}
	}
	return n, nil
}

// Hangs reports whether a call must wait. A disk that blocks the call reports that with [Model.Blocked].
func (m *Model[T]) Hangs(call harness.DiskCall, t T) bool { return m.fault.Hangs[call] && m.Selects(t) }

// Blocked records that a call has begun to hang.
func (m *Model[T]) Blocked(call harness.DiskCall, t T, offset int64) {
	m.felt.Hung[call]++
	m.hits.Affected(call.Hang(), t.Path(), offset)
}

// Resumed records that a blocked call continues.
func (m *Model[T]) Resumed(call harness.DiskCall) { m.felt.Resumed[call]++ }

// Delay returns the extra time that a sync takes.
func (m *Model[T]) Delay(t T) time.Duration {
	if m.fault.Delay > 0 && m.Selects(t) {
		return m.fault.Delay
	}
	return 0
}

// CountSync records a sync and its duration, including the delay.
func (m *Model[T]) CountSync(t T, took time.Duration) {
	m.felt.Syncs++
	m.felt.SyncTime += took
	if m.Delay(t) > 0 {
		m.felt.SlowSyncs++
		m.felt.SlowSyncTime += took
		m.hits.Affected(harness.SyncDelayed, t.Path(), harness.NoOffset)
	}
}

// IgnoreSync reports whether a sync must succeed without making the target durable, and records it if so.
func (m *Model[T]) IgnoreSync(t T) bool {
	if !m.fault.Lying || !m.Selects(t) {
		return false
	}
	m.felt.IgnoredSyncs++
	m.hits.Affected(harness.SyncIgnored, t.Path(), harness.NoOffset)
	return true
}

// IgnoreSyncAll is IgnoreSync for sync(2), which only a fault on all files ignores.
func (m *Model[T]) IgnoreSyncAll() bool {
	if !m.fault.Lying || m.fault.Files != "" {
		return false
	}
	m.felt.IgnoredSyncs++
	return true
}
