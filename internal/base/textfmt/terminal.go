package textfmt

import (
	"regexp"
	"strings"
)

// Commands that CI runners obey when they appear in a job's log.
var (
	// GitHub Actions obeys ::name:: at the start of a line, also after white space.
	lineCommand = regexp.MustCompile(`(?m)^[ \t]*::`)
	// GitHub Actions, Azure Pipelines and TeamCity obey ##[, ##vso[ and ##teamcity[ anywhere.
	inlineCommand = regexp.MustCompile(`##(vso|teamcity)?\[`)
)

// Terminal makes text safe for a terminal and for the log of a CI job. Text for people passes
// through it just before it is coloured and written, because any part of it may come from a history,
// an error or a node's log.
//
// Terminal keeps newlines and tabs, and replaces other control characters as [Printable] does. It
// disables the commands of CI runners with a backslash. Applying it twice changes nothing more.
func Terminal(text string) string {
	text = strings.Map(func(r rune) rune {
		if r == '\n' || r == '\t' {
			return r
		}
		return printable(r)
	}, strings.ReplaceAll(text, "\r\n", "\n"))
	text = lineCommand.ReplaceAllStringFunc(text, func(s string) string { return strings.TrimSuffix(s, "::") + `\::` })
	return inlineCommand.ReplaceAllString(text, `##$1\[`)
}
