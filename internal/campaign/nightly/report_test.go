package nightly

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// record counts a made-up outcome in the simulator's stage.
func record(n *night, s experiment.Spec, out *trial.Outcome) {
	r := n.classify(context.Background(), planner.Run{Spec: s}, out, nil)
	count(n, &r)
}

// count enters a run without saving it.
func count(n *night, r *planner.Result) {
	r.Number, r.Series.Name = n.counted, r.Cell.Name
	n.ledger.Add(r.Run)
	n.show(r, nil)
	n.see(r, nil)
	n.regroup()
}

// crash returns the outcome of a run in which a panic also broke linearizability.
func crash(message string) *trial.Outcome {
	out := outcome(checkers.Broken, checkers.Linearizable)
	out.Results = append(out.Results,
		checkers.Result{Claim: checkers.NoCrash, Verdict: checkers.Broken, Detail: message, Reason: "panic: " + message})
	return out
}

func undecided(claim checkers.Claim, reason string) *trial.Outcome {
	out := outcome(checkers.Unknown, claim)
	out.Results[1].Reason = reason
	return out
}

func listedFailure() []campaign.Known {
	return []campaign.Known{{
		Name: "1", Test: hunt.Record(abd("kill")), Claims: []checkers.Claim{checkers.Linearizable},
		First: "2026-11-01", Last: "2026-11-24",
	}}
}

func TestReportsLeadWithNewFailures(t *testing.T) {
	n := knowing(t, listedFailure())
	record(n, abd("kill"), outcome(checkers.Broken, checkers.Linearizable))
	record(n, abd("kill"), undecided(checkers.Linearizable, "hidden by a failure"))
	record(n, abd("kill"), crash("nil map <script>\x1b[2J"))
	record(n, abd("pause"), undecided(checkers.Linearizable, "out of memory"))
	record(n, abd("pause"), undecided(checkers.Converges, "no replica answered"))
	n.ledger.Gap("no engine")
	scope := ledger.Scope{World: experiment.Sim, Setting: "abd"}
	n.ledger.Require(ledger.Obligation{Scope: scope, Claim: checkers.Linearizable, Fault: "kill"}, ledger.Incidental)
	n.expect("sim", "the hunt", []string{"abd"}, "")
	s := n.report()
	require.Contains(t, s.Headline(), "1 new failure and 1 known")

	var text, markdown, page strings.Builder
	require.NoError(t, errors.Join(s.Text(&text, 200), s.Markdown(&markdown, nil), s.HTML(&page, nil)))
	for _, report := range []string{text.String(), markdown.String(), page.String()} {
		require.Regexp(t, `(?s)New failures.*panic: nil map.*Known failures.*2026-11-01.*Unknown.*no engine.*`+
			`abd 3/2/2 under pause.*out of memory.*no replica answered.*Skipped.*the hunt.*hidden by a failure`, report)
		require.NotContains(t, report, "\x1b")
	}
	for _, report := range []string{markdown.String(), page.String()} {
		require.Contains(t, report, "Evidence in")
		require.NotContains(t, report, "<script>")
	}
}

func TestCrashesAreGroupedByMessage(t *testing.T) {
	n, other := newNight(config(t)), abd("pause")
	other.Setting = "one-one"
	record(n, abd("kill"), crash("nil map"))
	record(n, other, crash("nil map"))
	record(n, abd("kill"), crash("index out of range"))
	require.Len(t, n.summary.Failures, 2)
	require.Equal(t, []string{"abd", "one-one"}, n.summary.Failures[1].Settings)
}

func knowing(t *testing.T, listed []campaign.Known) *night {
	n := newNight(config(t))
	n.know(listed)
	return n
}

func TestTheReserveGrowsWithTheFailures(t *testing.T) {
	n := newNight(config(t))
	reserve := func() time.Duration { return n.deadline().Sub(n.searchEnd()) }
	share := reserve()
	require.Positive(t, share, "the last run may fail")
	record(n, abd("kill"), crash("nil map"))
	require.Equal(t, 4*share+4*n.pace(), reserve())
	n.sightings[0].took = time.Minute
	require.Greater(t, reserve(), 2*share+time.Minute, "saving repeats the run")
}
