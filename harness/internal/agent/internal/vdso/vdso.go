package vdso

import (
	"errors"
	"io"
	"io/fs"
	"math"
	"syscall"
	"time"
)

// Setting is a clock fault in the layout that the stub reads. The zero Setting is the true time.
type Setting struct {
	Offset       time.Duration
	Drift        int64         // in units of 2⁻³²
	Since, Until int64         // true time, in Unix nanoseconds
	Period       time.Duration // unless zero, the clock is right in every second period
}

const driftScale = 1 << 32

// NewSetting returns the true time plus offset, plus drift times the time that
// passes from now on. It ends by itself when the lease is over.
func NewSetting(offset time.Duration, drift float64, lease time.Duration) Setting {
	now := time.Now().UnixNano()
	return Setting{
		Offset: offset, Drift: int64(math.Round(drift * driftScale)),
		Since: now, Until: now + min(int64(lease), math.MaxInt64-now),
	}
}

// InForce reports whether the lease lasts at t.
func (s Setting) InForce(t time.Time) bool { return t.UnixNano() < s.Until }

// At returns how far the clock is from the true time t.
func (s Setting) At(t time.Time) time.Duration {
	age := time.Duration(t.UnixNano() - s.Since)
	if !s.InForce(t) || s.Period != 0 && age/s.Period%2 != 0 {
		return 0
	}
	return s.Offset + time.Duration(float64(age)*float64(s.Drift)/driftScale)
}

// Readings is the record of a process's own readings of the wall clock.
type Readings struct {
	True   int64         // when the latest one was, in Unix nanoseconds
	Offset time.Duration // how far it was from that
	Count  uint64
}

// Gone reports whether an error means that the process has ended, or is being
// replaced by another program.
func Gone(err error) bool {
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ESRCH) ||
		errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) // its memory is empty
}
