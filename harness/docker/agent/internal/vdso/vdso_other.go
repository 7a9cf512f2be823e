//go:build !(linux && amd64)

package vdso

import "errors"

var errPlatform = errors.New("clocks can be changed from outside on linux/amd64 only")

// Set always fails on this platform.
func Set(int, Setting) error { return errPlatform }

// Read always fails on this platform.
func Read(int) (Setting, Readings, error) { return Setting{}, Readings{}, errPlatform }
