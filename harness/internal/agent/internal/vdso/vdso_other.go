//go:build !(linux && (amd64 || arm64))

package vdso

import (
	"context"
	"errors"
)

var errPlatform = errors.New("clocks can be changed from outside on linux/amd64 and linux/arm64 only")

// Clock is the wall clock of one process.
type Clock struct{}

// NewClock returns a clock that cannot be changed on this platform.
func NewClock(int) *Clock { return &Clock{} }

// Set always fails on this platform.
func (*Clock) Set(Setting, bool) error { return errPlatform }

// SetAtExec always fails on this platform.
func SetAtExec(context.Context, int, Setting) error { return errPlatform }

// Read always fails on this platform.
func (*Clock) Read() (Setting, Readings, error) { return Setting{}, Readings{}, errPlatform }
