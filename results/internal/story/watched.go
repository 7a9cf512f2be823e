package story

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// expectedLogs returns a line for each log pattern that should appear in some run.
func expectedLogs(a *harness.Account) (lines []string) {
	if a == nil || a.Logs == nil {
		return nil
	}
	for _, m := range a.Logs.Expect {
		seen := "not seen"
		switch {
		case m.First != nil && m.First.At < 0:
			seen = fmt.Sprintf("%s on %s, the first %s before the load",
				textfmt.Plural(m.Lines, "line"), nodesText(m.Nodes), textfmt.Span(time.Duration(-m.First.At)))
		case m.First != nil:
			seen = fmt.Sprintf("%s on %s, the first at %s",
				textfmt.Plural(m.Lines, "line"), nodesText(m.Nodes), textfmt.Span(time.Duration(m.First.At)))
		case a.Logs.Unread != "":
			seen = "not seen, but the logs could not be read completely"
		}
		lines = append(lines, fmt.Sprintf("Expected log pattern `%s`: %s.", textfmt.Printable(m.Pattern), seen))
	}
	return lines
}
