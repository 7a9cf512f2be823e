// Package leadership adds up and describes the leader changes of runs, for all reports.
package leadership

import (
	"fmt"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Of returns what a run observed of its leader, or nil. The run manifest may be nil.
func Of(a *harness.Account) *harness.Leadership {
	if a == nil {
		return nil
	}
	return a.Leadership
}

// Sum adds the counts of two runs or sums, either of which may be nil. Medians cannot be added, so the sum of several
// runs has no failover time.
func Sum(a, b *harness.Leadership) *harness.Leadership {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	}
	return &harness.Leadership{
		Changes: a.Changes + b.Changes, Checks: a.Checks + b.Checks, Targeted: a.Targeted + b.Targeted,
		Polled: a.Polled && b.Polled, GaveUp: a.GaveUp || b.GaveUp,
	}
}

// Unchanged reports whether faults were aimed at the leader, and every later check found the same leader.
func Unchanged(l *harness.Leadership) bool {
	return l != nil && l.Targeted > 0 && l.Checks > 0 && l.Changes == 0
}

// Count returns the number of leader changes as a phrase, or "" if they were not measured.
func Count(l *harness.Leadership) string {
	switch {
	case l == nil || l.Checks == 0:
		return ""
	case l.Changes == 0:
		return "no leader change seen"
	case !l.Polled:
		return "at least " + textfmt.Plural(l.Changes, "leader change")
	}
	return textfmt.Plural(l.Changes, "leader change")
}

// Describe returns a sentence or two about the leader, or "" if l is nil.
func Describe(l *harness.Leadership) string {
	if l == nil {
		return ""
	}
	faults := textfmt.Plural(l.Targeted, "fault")
	aimed := faults + " aimed at the leader; "
	switch {
	case l.Checks == 0 && l.Polled:
		return "Leader changes were not measured, because the nodes named no common leader twice."
	case !l.Polled && l.Targeted == 0 && l.Changes == 0:
		return "Leader changes were not measured."
	case l.Checks == 0:
		return aimed + "leader changes were not measured."
	case Unchanged(l) && !l.Polled:
		return aimed + "NO LEADER CHANGE was seen from the start of one to the next, so failover may be untested."
	case Unchanged(l):
		remedy := "If the system has failover, use a longer partition, kill or pause, or set `failover: true`."
		if l.GaveUp {
			remedy = "If the system needs longer to fail over, raise --recover-within. " +
				"If it has no failover, set `failover: false` (in Go, Setting.NoFailover) to skip the wait."
		}
		return fmt.Sprintf("THE LEADER NEVER CHANGED despite %s aimed at it, so failover was not tested. %s", faults, remedy)
	}
	text := aimed + Count(l)
	if l.Targeted == 0 {
		text = "No fault aimed at the leader; " + Count(l)
	}
	if l.Failover > 0 {
		text += "; the median failover took " + textfmt.Span(l.Failover)
	}
	return text + "."
}
