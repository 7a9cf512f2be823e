package textfmt

import (
	"os"
	"regexp"
)

// Colored reports whether output should be colored. It is on a terminal, unless overridden by NO_COLOR
// (https://no-color.org), CLICOLOR_FORCE, or TERM=dumb.
func Colored(terminal bool) bool {
	if os.Getenv("NO_COLOR") != "" {
		return false
	}
	if force := os.Getenv("CLICOLOR_FORCE"); force != "" && force != "0" {
		return true
	}
	return terminal && os.Getenv("TERM") != "dumb"
}

// colorCodes are the escape sequences that only set colors and fonts. grep and GCC follow each with the code that
// erases the rest of the line.
var colorCodes = regexp.MustCompile(`\x1b\[[0-9;]*m(\x1b\[K)?`)

// Uncolored removes the colors from another program's output. Other escape sequences remain for [Printable] or
// [Terminal] to replace.
func Uncolored(text string) string { return colorCodes.ReplaceAllLiteralString(text, "") }

// verdict matches the mark of a claim, an upper-case verdict at the start of a line, or a broken cell of a table.
var verdict = regexp.MustCompile(`(?m)^  [✓✗?] |^(HELD|BROKEN|UNKNOWN|INTERRUPTED|RUN FAILED)\b|  broken in [\d,]+ of [\d,]+`)

// Color highlights the verdicts in a text with ANSI colors.
func Color(text string) string {
	return verdict.ReplaceAllStringFunc(text, func(s string) string {
		color := "31"
		switch s {
		case "  ✓ ", "HELD":
			color = "32"
		case "  ? ", "UNKNOWN", "INTERRUPTED", "RUN FAILED":
			color = "33"
		}
		return "\x1b[1;" + color + "m" + s + "\x1b[0m"
	})
}
