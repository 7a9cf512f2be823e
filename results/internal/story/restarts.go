package story

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// restarts is the sentence about how long restarted nodes took to be ready, if any were waited for.
func restarts(a *harness.Account) []string {
	if a == nil || len(a.Rejoins) == 0 {
		return nil
	}
	slowest, unready := int64(-1), 0
	for _, r := range a.Rejoins {
		switch {
		case r.To == history.Never:
			unready++
		case r.Error == "":
			slowest = max(slowest, r.To-r.From)
		}
	}
	line := textfmt.Plural(len(a.Rejoins), "restart")
	if slowest >= 0 {
		line += "; the slowest node was ready after " + textfmt.Span(time.Duration(slowest))
	}
	if unready > 0 {
		line += fmt.Sprintf("; after %s of them, the node was not seen to be ready before the run ended", textfmt.Count(unready))
	}
	return []string{line + "."}
}
