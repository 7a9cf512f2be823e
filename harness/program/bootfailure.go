package program

import (
	"context"
	"slices"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/logquote"
	"github.com/assay-chaos/assay/internal/domain/logline"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

// diagnosis completes the error of a node that did not become ready.
func (n *node) diagnosis() string { return diagnose(string(n.ProcessLog()), n.Refused()) }

// advice repeats a failed readiness check, and returns its request, its reply and the driver's remedies.
func (w *World) advice(ctx context.Context, node int) string {
	var entry replylog.Entry
	_ = w.ready(replylog.With(context.WithoutCancel(ctx), &entry), node) // The error is known.
	return entry.Explain()
}

// diagnose puts the cause first: the fatal message, and the log without the stacks of other goroutines.
// Calls that the simulator has refused come last, because libraries make such calls and ignore the error.
func diagnose(log string, refused []string) (text string) {
	lines := strings.SplitAfter(log, "\n")
	end := len(lines)
	for i, line := range lines {
		if _, words := harness.LastWords(unstamped(line)); words != "" {
			end = i + firstStack(lines[i:])
			break
		}
	}
	if fatal := logquote.Fatal(string(logline.Strip([]byte(log)))); fatal != "" {
		text = ": " + fatal
	}

	lines = strings.SplitAfter(logquote.Fold(strings.Join(lines[:end], "")), "\n")
	end = len(lines)

	const most = 4 << 10
	start, size := end, 0
	for start > 0 && (size == 0 || size+len(lines[start-1]) <= most) { // whole lines where possible
		start--
		size += len(lines[start])
	}
	tail := strings.Join(lines[start:end], "")
	text += "; the end of its log:\n" + tail[max(0, len(tail)-most):]
	if len(refused) > 0 {
		text += "If the log does not explain it: the simulator returned an error from " + strings.Join(refused, ", ") +
			", which --world local supports."
	}
	return text
}

// unstamped removes the time from a line of a log.
func unstamped(line string) string {
	_, rest, _ := strings.Cut(line, " ")
	return rest
}

// firstStack returns the number of lines of a crash report up to the second goroutine, within a limit.
func firstStack(lines []string) int {
	const most = 30
	lines = lines[:min(len(lines), most)]
	begins := func(line string) bool { return strings.HasPrefix(unstamped(line), "goroutine ") }
	first := slices.IndexFunc(lines, begins) + 1
	if second := slices.IndexFunc(lines[first:], begins); second >= 0 {
		return first + second
	}
	return len(lines)
}
