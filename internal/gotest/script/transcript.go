package script

import (
	"fmt"
	"path"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// transcript lists the calls of a script for a failure report.
type transcript struct{ lines []line }

type line struct {
	text  string
	times int
}

func (t *transcript) add(text string) {
	if last := len(t.lines) - 1; last >= 0 && t.lines[last].text == text {
		t.lines[last].times++
		return
	}
	t.lines = append(t.lines, line{text, 1})
}

func (t *transcript) String() string {
	const mostLines = 40
	var b strings.Builder
	omitted := max(0, len(t.lines)-mostLines)
	if omitted > 0 {
		fmt.Fprintf(&b, "  (%s)\n", textfmt.Plural(omitted, "earlier call"))
	}
	for _, l := range t.lines[omitted:] {
		b.WriteString("  " + l.text)
		if l.times > 1 {
			fmt.Fprintf(&b, " (%d times)", l.times)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// describe returns the end of a step's line.
func (s *Session) describe(step harness.Step, result harness.StepResult) string {
	switch {
	case step.Kind == harness.StepLeader:
		return fmt.Sprintf(": n%d", result.Node)
	case step.Kind != harness.StepOperation:
		return ""
	case result.Op.Outcome == history.Info:
		return ": unknown: " + errorLine(result.OpErr)
	case result.OpErr != nil:
		return ": failed: " + errorLine(result.OpErr)
	case step.F == history.Read:
		return ": " + s.values.quote(result.Op.Out)
	}
	return ": ok"
}

func errorLine(err error) string { return textfmt.Clip(textfmt.Printable(err.Error()), 120) }

// outsideScript are the prefixes of the functions that may stand between a script and its steps.
var outsideScript = []string{
	sources.Module + ".", sources.Module + "/internal/gotest/script.",
	"runtime.", "sync.", "testing.", "github.com/stretchr/testify/",
}

// caller returns the file and line of the script's current call. If a helper function made it, that is the line which
// called the helper, followed by the helper's own.
func caller() string {
	pcs := make([]uintptr, 32)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	var places []string
	for more := true; more && len(places) < 2; {
		var frame runtime.Frame
		frame, more = frames.Next()
		matches := func(prefix string) bool { return strings.HasPrefix(frame.Function, prefix) }
		if !slices.ContainsFunc(outsideScript, matches) {
			places = slices.Insert(places, 0, fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line))
		}
	}
	return strings.Join(places, " > ")
}

// goroutineID orders goroutines whose calls are the same. The runtime numbers them mostly in the order of their starts.
func goroutineID() int {
	var header [64]byte
	id, _ := strconv.Atoi(strings.Fields(string(header[:runtime.Stack(header[:], false)]))[1]) // "goroutine 7 ["
	return id
}

// inSubtest reports whether t.Run has started the calling goroutine.
func inSubtest() bool { return strings.Contains(string(debug.Stack()), "\ntesting.tRunner(") }
