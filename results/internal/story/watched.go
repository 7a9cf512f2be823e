package story

import (
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/util/textfmt"
)

// watchedScene returns the scene of a forbidden log line or of a broken invariant.
func watchedScene(a *harness.Account, r *checkers.Result) (nodes []int, at int64, ok bool) {
	switch {
	case a == nil:
	case r.Claim == checkers.NoForbiddenLog && a.Logs != nil:
		for _, m := range a.Logs.Never {
			if m.Pattern == r.Detail && m.First != nil {
				return []int{m.First.Node}, m.First.At, true
			}
		}
	case r.Claim == checkers.Invariants:
		for _, x := range a.Invariants {
			if c := x.Conflict; x.Name == r.Detail && c != nil {
				return slices.Compact([]int{min(c.Earlier.Node, c.Later.Node), max(c.Earlier.Node, c.Later.Node)}), c.Later.At, true
			}
		}
	}
	return nil, 0, false
}

// expectedLogs returns a line for each log pattern that should appear in some run.
func expectedLogs(a *harness.Account) (lines []string) {
	if a == nil || a.Logs == nil {
		return nil
	}
	for _, m := range a.Logs.Expect {
		seen := "not seen"
		switch {
		case m.First != nil && m.First.At < 0:
			seen = fmt.Sprintf("%s on %s, the first %s before the load", textfmt.Plural(m.Lines, "line"), nodesText(m.Nodes), textfmt.Span(time.Duration(-m.First.At)))
		case m.First != nil:
			seen = fmt.Sprintf("%s on %s, the first at %s", textfmt.Plural(m.Lines, "line"), nodesText(m.Nodes), textfmt.Span(time.Duration(m.First.At)))
		case a.Logs.Unread != "":
			seen = "not seen, but the logs could not be read completely"
		}
		lines = append(lines, fmt.Sprintf("Expected log pattern `%s`: %s.", textfmt.Printable(m.Pattern), seen))
	}
	return lines
}
