package nightly

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/accepted"
)

func TestAnAcceptanceNeedsTheListOfFailures(t *testing.T) {
	for want, listed := range map[string][]campaign.Known{
		"failing.json) is missing": nil,
		"did not occur":            {{Label: "old"}},
	} {
		n := newNight(config(t))
		n.know(listed)
		n.accepted = accepted.List{{Failure: "old"}}
		n.summary.Failures = []Failure{{Name: "new"}}
		n.accept()
		require.Len(t, n.summary.Notes, 1)
		require.Contains(t, n.summary.Notes[0], want)
	}
}

func TestEveryRunMustLogTheAcceptedLine(t *testing.T) {
	for name, c := range map[string]struct {
		lines []int // in each run
		want  string
	}{
		"all runs":      {[]int{3, 1}, "known"},
		"not the first": {[]int{0, 1}, ""},
		"not the last":  {[]int{1, 0}, ""},
	} {
		n := newNight(config(t))
		var err error
		n.accepted, err = accepted.Parse([]byte("[{logged: stuck, claims: [linearizable], reason: known}]"))
		require.NoError(t, err)
		for _, lines := range c.lines {
			matches := []harness.LogMatches{{Pattern: "stuck", Lines: lines}, {Pattern: "started", Lines: 1}}
			out := outcome(checkers.Broken, checkers.Linearizable)
			out.Run.Account = &harness.Account{Logs: &harness.LogScan{Expect: matches}}
			record(n, abd("kill"), out)
		}
		n.regroup()
		n.accept()
		require.Len(t, n.summary.Failures, 1, name)
		require.Equal(t, c.want, n.summary.Failures[0].Accepted, name)
	}
}

func TestOnlyALoggedLineReplacesTheExamination(t *testing.T) {
	for conditions, examine := range map[string]bool{
		"logged: stuck":                   false,
		"logged: stuck, needs: [restart]": true,
		"needs: [restart]":                true,
	} {
		n := newNight(config(t))
		var err error
		n.accepted, err = accepted.Parse([]byte("[{" + conditions + ", claims: [linearizable], reason: known}]"))
		require.NoError(t, err)

		out := outcome(checkers.Broken, checkers.Linearizable)
		out.Run.Account = &harness.Account{Logs: &harness.LogScan{Expect: []harness.LogMatches{{Pattern: "stuck", Lines: 1}}}}
		record(n, abd("kill"), out)
		n.accept()

		require.Equal(t, "known", n.summary.Failures[0].Accepted, conditions)
		require.Equal(t, examine, strings.Contains(fmt.Sprint(n.ledger.Gaps), "no time to check"), conditions)
	}
}
