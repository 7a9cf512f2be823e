//go:build !wasip1

package realworld

import (
	"regexp"

	"github.com/assay-chaos/assay/harness/internal/agent"
)

// The exit statuses of a process that a signal has ended.
const (
	abortStatus = 134
	segvStatus  = 139
)

// mayBeAbort reports whether the exit status of a container's program can stand for an abort and for a segmentation
// fault alike.
//
// The kernel discards the SIGABRT that process 1 of a namespace sends to itself. The C library's abort then executes an
// invalid instruction. The child of an init is an ordinary process, but its handler of SIGABRT may itself fail while it
// prints a backtrace.
func mayBeAbort(status int, program string, log []byte) bool {
	return status == segvStatus && (!agent.IsInit(program) || reportsAbort.Match(log))
}

// reportsAbort matches the message of a handler of SIGABRT.
var reportsAbort = regexp.MustCompile(`\bSIGABRT\b|\bsignal:? 6\b`)

// intendedStatus returns the status with which a process would have ended outside a container, given its log.
func intendedStatus(status int, log []byte) int {
	if status == segvStatus && reportsAbort.Match(log) {
		return abortStatus
	}
	return status
}
