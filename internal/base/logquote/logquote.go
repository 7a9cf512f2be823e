// Package logquote chooses what a report quotes from the log of a process that has ended or does not serve.
// The last line is often only a hint, a stack frame or a step of the shutdown.
//
// Its functions take the output of one process, without the stamps of a timed log. The stored signatures
// of crashes contain the results of [GoRuntime] and [LastLine], so those two must not change.
package logquote

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

const (
	// width is how many characters of an ordinary line are quoted, and fatalWidth of a fatal one.
	width      = 200
	fatalWidth = 300
	// gap stands for the lines between two quoted ones.
	gap = " … "
	// distant marks a fatal line that is too far from the end of the log to be a certain cause.
	distant = " (much earlier)"
)

// These are how many entries a process may log after a line that still explains its end.
const (
	afterFatal     = 25
	afterException = 8
	afterError     = 2
)

// GoRuntime returns the offset and text of the line with which the Go runtime ended a program, or -1.
func GoRuntime(log string) (at int, line string) {
	for line := range strings.Lines(log) {
		what, _, _ := strings.Cut(line, ": ")
		signal := strings.HasPrefix(what, "SIG") && !strings.ContainsFunc(what, unicode.IsLower)
		if what == "panic" || what == "fatal error" || signal {
			return at, textfmt.Clip(strings.TrimSpace(line), width)
		}
		at += len(line)
	}
	return -1, ""
}

// Fatal returns the message that reports a fatal error, on one line. It returns "" if the log has none.
func Fatal(log string) string {
	// A color code ends with a letter, so it would make the level that follows it part of another word.
	log = textfmt.Uncolored(log)

	// The stacks that follow a line of the Go runtime can be of any length.
	for line := range strings.Lines(log) {
		if _, words := GoRuntime(line); words != "" && !handledSignal.MatchString(words) {
			return words
		}
	}

	all := entriesOf(log)
	for i, e := range slices.Backward(all) {
		if starting.MatchString(e.line) {
			all = all[i+1:]
			break
		}
	}

	// A crash report has hundreds of lines, many of which look like errors.
	if i := slices.IndexFunc(all, func(e entry) bool { return crashReport.MatchString(e.line) }); i >= 0 {
		return all[i].quote()
	}
	if message := latestFatal(all); message != "" {
		return message
	}
	if cause := erlangCause(log, all); cause != "" {
		return cause
	}
	if message := closingError(all); message != "" {
		return message
	}

	// An orderly shutdown after a fatal error can log hundreds of lines.
	for _, e := range slices.Backward(all) {
		if e.isFatal() {
			return e.quote() + distant
		}
	}
	return ""
}

// Identifies reports whether a result of [Fatal] is certain enough to identify the crash. An error or an exception
// near the end of a log may be unrelated, unless the last line cannot be the cause itself.
func Identifies(log, fatal string) bool {
	if fatal == "" || aborting.MatchString(fatal) || strings.HasSuffix(fatal, distant) {
		return false
	}

	last := lastLine(textfmt.Uncolored(log))
	namesNoCause := aborting.MatchString(last) || dumping.MatchString(last) || continuation.MatchString(last)
	return namesNoCause || isFatal(fatal) || crashReport.MatchString(fatal)
}

// End returns one line about the end of a log: the fatal message, and the last line if that adds to it.
// The caller passes fatal, because it may have been found in a longer part of the log.
func End(log, fatal string) string {
	log = textfmt.Uncolored(log)
	if fatal == "" {
		return LastLine(log)
	}

	line := lastLine(log)
	_, fromRuntime := GoRuntime(fatal)
	if fatal == fromRuntime || continuation.MatchString(line) || strings.Contains(fatal, shorten(line)) {
		return fatal
	}
	return fatal + gap + LastLine(log)
}

// LastLine returns the beginning of the last line that is not blank.
func LastLine(log string) string { return textfmt.Clip(strings.TrimSpace(lastLine(log)), width) }

func lastLine(log string) string {
	log = strings.TrimSpace(log)
	return log[strings.LastIndexByte(log, '\n')+1:]
}

// Clause returns the fatal message as a clause that can be appended to an error, or "".
func Clause(log string) string {
	if message := Fatal(log); message != "" {
		return "; it logged: " + message
	}
	return ""
}

// latestFatal returns the last fatal line or exception, unless the process went on for long after it.
func latestFatal(all []entry) string {
	later := 0
	for i, e := range slices.Backward(all) {
		switch {
		case later > afterFatal:
			return ""
		case e.isFatal():
			return e.quote()
		case e.isException() && i > 0 && all[i-1].isFatal():
			return all[i-1].quote() + gap + e.quote()
		case e.isException() && later <= afterException:
			return e.quote()
		case !e.isErlangError():
			later++
		}
	}
	return ""
}

// closingError returns the error with which a log ends, for servers that have no level above errors.
func closingError(all []entry) string {
	found := -1
	for i, e := range slices.Backward(all) {
		isError := errorLevel.MatchString(e.line)
		switch {
		case found < 0 && len(all)-1-i > afterError:
			return ""
		case found < 0 && isError && !aborting.MatchString(e.line):
			return e.quote()
		case found >= 0 && found-i-1 > afterError:
			return all[found].quote()
		case isError: // each layer of an aborting server reports the failure again, so the first error is the cause
			found = i
		}
	}
	if found < 0 {
		return ""
	}
	return all[found].quote()
}

// bulkyField matches the fields of a JSON line that would push its message out of a quotation.
var bulkyField = regexp.MustCompile(`"(ts|time|timestamp|caller|stack|stacktrace)":("(\\.|[^"\\])*"|[\d.]+),?`)

// shorten fits a line into a quotation.
func shorten(line string) string {
	line = strings.TrimSpace(line)
	if len(line) > fatalWidth && strings.HasPrefix(line, "{") {
		line = strings.Replace(bulkyField.ReplaceAllString(line, ""), ",}", "}", 1)
	}
	return textfmt.Clip(line, fatalWidth)
}
