package seeds

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign/tally"
)

func TestExitStatusAndSummary(t *testing.T) {
	for _, c := range []struct {
		verdicts    string
		planned     int
		interrupted bool
		status      int
		summary     string
	}{
		{"held held held unknown", 4, false, tally.Held, "HELD  0 of 4 runs broken, 1 undecided"},
		{"held held unknown", 3, false, tally.Unknown, "UNKNOWN  0 of 3 runs broken, 1 undecided"},
		{"held failed broken unknown", 4, false, tally.Broken, "BROKEN  1 of 4 runs broken (25"},
		{"held broken", 9, false, tally.Broken, "BROKEN  1 of 2 runs broken, 7 not run."},
		{"held failed", 2, false, tally.Failed, "RUN FAILED  0 of 2 runs broken, 1 could not be carried out."},
		{"held", 2, false, tally.Failed, "RUN FAILED  0 of 1 run broken, 1 not run."},
		{"held", 2, true, tally.Interrupted, "INTERRUPTED  "},
		{"broken", 2, true, tally.Broken, "BROKEN  "},
	} {
		r := Report{Planned: c.planned, Interrupted: c.interrupted}
		for verdict := range strings.FieldsSeq(c.verdicts) {
			r.add(Run{Verdict: verdict})
		}
		require.Equal(t, c.status, r.ExitStatus(), c.verdicts)
		require.Contains(t, r.Summary(), c.summary)
	}
}

func TestSummaryHasOnlyAnInformativeBound(t *testing.T) {
	for runs, want := range map[int]string{
		4:  "HELD  0 of 4 runs broken.",
		20: "HELD  0 of 20 runs broken. Up to 14 % of other seeds may still break a claim.",
	} {
		r := Report{Planned: runs}
		for range runs {
			r.add(Run{Verdict: "held"})
		}
		require.Equal(t, want, r.Summary())
	}
}
