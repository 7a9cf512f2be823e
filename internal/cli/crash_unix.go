//go:build unix

package cli

import "golang.org/x/sys/unix"

// noCore disables core dumps, which can take gigabytes. It lowers only the soft limit, so a debugger can raise
// it again.
func noCore() {
	var l unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_CORE, &l) == nil {
		l.Cur = 0
		_ = unix.Setrlimit(unix.RLIMIT_CORE, &l) // a failure only costs disk space
	}
}
