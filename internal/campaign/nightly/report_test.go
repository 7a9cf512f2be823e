package nightly

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

// record counts a made-up outcome in the simulator's stage.
func record(n *night, s experiment.Spec, out *trial.Outcome) {
	r := newExecuted(s, out, nil)
	n.count(n.summary.stage("sim"), &r)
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
	n := &night{cfg: config(t), listed: listedFailure()}
	record(n, abd("kill"), outcome(checkers.Broken, checkers.Linearizable))
	record(n, abd("kill"), undecided(checkers.Linearizable, "hidden by a failure"))
	record(n, abd("kill"), crash("nil map <script>\x1b[2J"))
	record(n, abd("pause"), undecided(checkers.Linearizable, "out of memory"))
	record(n, abd("pause"), undecided(checkers.Converges, "no replica answered"))
	s := &n.summary
	s.doubt("no engine")
	s.skip("the hunt")
	require.Contains(t, s.Headline(), "1 new failure and 1 known")

	var text, markdown, page strings.Builder
	require.NoError(t, errors.Join(s.Text(&text, 200), s.Markdown(&markdown, nil), s.HTML(&page, nil)))
	for _, report := range []string{text.String(), markdown.String(), page.String()} {
		require.Regexp(t, `(?s)New failures.*panic: nil map.*Known failures.*2026-11-01.*Unknown.*no engine.*`+
			`abd 3/2/2 under pause.*out of memory.*no replica answered.*hidden by a failure.*Skipped.*the hunt`, report)
		require.NotContains(t, report, "\x1b")
	}
	for _, report := range []string{markdown.String(), page.String()} {
		require.Contains(t, report, "Legend")
		require.NotContains(t, report, "<script>")
	}
}

func TestCrashesAreGroupedByMessage(t *testing.T) {
	n, other := &night{cfg: config(t)}, abd("pause")
	other.Setting = "one-one"
	record(n, abd("kill"), crash("nil map"))
	record(n, other, crash("nil map"))
	record(n, abd("kill"), crash("index out of range"))
	require.Len(t, n.summary.Failures, 2)
	require.Equal(t, []string{"abd", "one-one"}, n.summary.Failures[0].Settings)
}

func TestAFailureThatReturnsIsNew(t *testing.T) {
	fixed := &night{cfg: config(t), listed: listedFailure(), passed: []string{"1"}}
	back := &night{cfg: fixed.cfg, listed: fixed.learn()}
	require.Len(t, fixed.summary.Resolved, 1)
	record(back, abd("pause"), outcome(checkers.Broken, checkers.Linearizable))
	require.Empty(t, back.summary.Failures[0].Since)
}

func TestAnUnfixedBugDoesNotFillTheList(t *testing.T) {
	var listed []campaign.Known
	for seed := range uint64(2 * mostAlike) {
		n, s := &night{cfg: config(t), listed: listed}, abd("kill")
		s.Seed = seed
		record(n, s, outcome(checkers.Broken, checkers.Linearizable))
		listed = n.learn()
	}
	require.Len(t, listed, mostAlike)
}

func TestOneUndecidedRunGetsMoreSeeds(t *testing.T) {
	for runs, want := range map[int]string{1: "held", 4: "unknown"} {
		n := &night{cfg: config(t)}
		n.start = n.cfg.now()
		for range runs {
			record(n, abd("kill"), undecided(checkers.Linearizable, "by chance"))
		}
		n.settle(t.Context(), n.summary.stage("sim"))
		require.Equal(t, want, n.summary.Word())
		require.Equal(t, 4, n.summary.runs("sim"))
	}
}

func TestASettingThatWasNotRunIsUnknown(t *testing.T) {
	n := &night{cfg: config(t), next: len(matrix.Mixes(experiment.Sim)) + 1}
	n.cfg.Settings = []string{"abd", "one-one"}
	n.reportCoverage()
	require.Len(t, n.summary.Doubts, 1)
	require.Contains(t, n.summary.Doubts[0], "for one-one;")
}

func TestTheReserveGrowsWithTheFailures(t *testing.T) {
	n := &night{cfg: config(t)}
	reserve := func() time.Duration { return n.deadline().Sub(n.searchEnd()) }
	share := reserve()
	require.Positive(t, share, "the last run may fail")
	record(n, abd("kill"), crash("nil map"))
	require.Equal(t, 2*share, reserve())
	n.summary.Failures[0].unsaved.took = time.Minute
	require.Greater(t, reserve(), 2*share+time.Minute, "saving repeats the run")
}
