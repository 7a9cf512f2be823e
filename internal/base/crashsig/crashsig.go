// Package crashsig reduces the description of a crash to what its repetitions have in common, also after
// an edit of the program. A signature has the form "HOW" or "HOW; CAUSE", where CAUSE is the function that
// panicked or a line of the log. If that line names no cause, the fatal message follows; see [Refine].
package crashsig

import (
	"regexp"
	"strings"
)

var (
	// position matches the number of a closure, and the file and line, at the end of a stack frame.
	position = regexp.MustCompile(`(\.func\d+(\.\d+)*)* \(\S+:\d+\)$`)
	// values matches adjacent values that were replaced by "#", with the words of a date before them.
	values = regexp.MustCompile(
		`((#|\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)),? +)+#`)
	fatal = regexp.MustCompile(`\b(FATAL|PANIC|SIG(ABRT|BUS|FPE|ILL|SEGV)|panicked)\b|` +
		`(?i)\b(panic:|fatal:|fatal error|level=(fatal|panic)|assertion.* failed)`)
	killed = regexp.MustCompile(`^(was killed|ended by signal) `)
)

// lastLines is how many lines a process may log between the cause of its end and that end.
const lastLines = 10

// FatalLine returns the last line near the end of a log that reports a fatal error, or "". Stored signatures
// depend on its choice. Reports quote the line that package logquote finds.
func FatalLine(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	for i := len(lines) - 1; i >= max(0, len(lines)-lastLines); i-- {
		if fatal.MatchString(lines[i]) {
			return strings.TrimSpace(lines[i])
		}
	}
	return ""
}

// Normalize removes source positions and dates from a signature, and the line that a killed process
// happened to log last. It also converts the signatures that earlier releases stored.
func Normalize(signature string) string {
	if p := parse(signature); killed.MatchString(p.how) && !fatal.MatchString(p.line) {
		signature = p.how
		if p.message != "" {
			signature += refinement + p.message
		}
	}
	return values.ReplaceAllString(position.ReplaceAllString(signature, ""), "#")
}
