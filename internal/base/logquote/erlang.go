package logquote

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// erlangHeader matches what RabbitMQ's logger repeats on every line of a message. Its group is the level.
	erlangHeader = regexp.MustCompile(`^\S+ \S+ \[(\w+)\] <\d+\.\d+\.\d+> ?`)
	// dumping matches the last line of an Erlang VM. The line before it gives the VM's reason for stopping.
	dumping = regexp.MustCompile(`^Crash dump is being written to: `)
	// childExit matches a supervisor's report of a child that has ended. Its group is the first line of the reason.
	childExit = regexp.MustCompile(`errorContext: child_terminated\r?\n.*? reason: (.*)`)
)

// isErlangError reports whether the entry may tell of the end of an Erlang process. A dying VM logs dozens of these.
func (e entry) isErlangError() bool {
	header := erlangHeader.FindStringSubmatch(e.line)
	return header != nil && header[1] == "error"
}

// erlangCause returns why an Erlang VM has stopped, or "" if the log is not that of such a VM.
func erlangCause(log string, all []entry) string {
	last := len(all) - 1
	if last < 1 || !dumping.MatchString(all[last].line) {
		return ""
	}

	slogan := all[last-1].quote()
	if !strings.Contains(slogan, "application_terminated") {
		return slogan
	}

	// A supervisor has given up, and those above it report only a shutdown.
	for _, exit := range slices.Backward(childExit.FindAllStringSubmatch(log, -1)) {
		reason := shorten(exit[1])
		if reason != "shutdown" && reason != "killed" && reason != "normal" {
			return "a process exited with " + reason
		}
	}
	return slogan
}
