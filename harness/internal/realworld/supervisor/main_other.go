//go:build !linux

package supervisor

// MaybeMain returns at once: only Linux has supervisors.
func MaybeMain() {}
