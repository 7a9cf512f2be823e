//go:build unix && !linux

package exec

import "syscall"

// endWithParent does nothing here: a client exits at the end of its input.
func endWithParent(*syscall.SysProcAttr) {}
