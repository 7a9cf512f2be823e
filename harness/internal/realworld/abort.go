//go:build !wasip1

package realworld

import "regexp"

// The exit statuses of a process that a signal has ended.
const (
	abortStatus = 134
	segvStatus  = 139
)

// reportsAbort matches the message of a handler of SIGABRT.
var reportsAbort = regexp.MustCompile(`\bSIGABRT\b|\bsignal:? 6\b`)

// intendedStatus returns the status with which a process would have ended outside a container, given its log.
//
// The kernel discards the SIGABRT that process 1 of a namespace sends to itself. The C library's abort then executes an
// invalid instruction, so a deliberate abort looks like a segmentation fault.
func intendedStatus(status int, log []byte) int {
	if status == segvStatus && reportsAbort.Match(log) {
		return abortStatus
	}
	return status
}
