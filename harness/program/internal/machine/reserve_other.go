//go:build !linux

package machine

func reserve(size int) (all []byte, release func()) { return onHeap(size) }

func discard([]byte) bool { return false }
