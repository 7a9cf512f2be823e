//go:build !linux

package proctree

// UserWork returns 0, because only Linux reports it.
func UserWork([]Process) uint64 { return 0 }
