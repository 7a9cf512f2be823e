package textfmt

import (
	"os"
	"regexp"
)

// Colored reports whether text is to have colours. It has on a terminal, unless the
// environment says otherwise: NO_COLOR (https://no-color.org), CLICOLOR_FORCE, or TERM=dumb.
func Colored(terminal bool) bool {
	if os.Getenv("NO_COLOR") != "" {
		return false
	}
	if force := os.Getenv("CLICOLOR_FORCE"); force != "" && force != "0" {
		return true
	}
	return terminal && os.Getenv("TERM") != "dumb"
}

// verdict is what tells in a text how something ended: the mark of a claim, or the word in
// capitals that a sentence begins with.
var verdict = regexp.MustCompile(`(?m)^  [✓✗?] |^(HELD|BROKEN|UNKNOWN|INTERRUPTED|RUN FAILED)\b`)

// Color says again in colours what a text says of verdicts.
func Color(text string) string {
	return verdict.ReplaceAllStringFunc(text, func(s string) string {
		color := "33"
		switch s {
		case "  ✓ ", "HELD":
			color = "32"
		case "  ✗ ", "BROKEN":
			color = "31"
		}
		return "\x1b[1;" + color + "m" + s + "\x1b[0m"
	})
}
