//go:build !linux

package local

// MaybeMain returns at once: only Linux has supervisors.
func MaybeMain() {}
