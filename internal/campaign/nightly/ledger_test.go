package nightly

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/crashpoints"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

func breaking(claims ...checkers.Claim) *trial.Outcome {
	out := outcome(checkers.Held, checkers.NoCrash)
	for _, c := range claims {
		out.Results = append(out.Results, checkers.Result{Claim: c, Verdict: checkers.Broken})
	}
	return out
}

func TestAFurtherBrokenPromiseIsNew(t *testing.T) {
	n := knowing(t, listedFailure())
	record(n, abd("kill"), breaking(checkers.Linearizable, checkers.NoLostWrites))
	require.Contains(t, n.report().Headline(), "1 new failure")
	require.Equal(t, checkers.NoLostWrites, n.summary.Failures[1].Claims[0])
	require.Empty(t, n.summary.Failures[1].Since)
	require.Len(t, n.learn(listedFailure()), 2)
}

func TestARunWithTwoFailuresDoesNotJoinThem(t *testing.T) {
	a, b := breaking(checkers.Recovers), breaking(checkers.Linearizable)
	both := breaking(checkers.Linearizable, checkers.Recovers)
	for _, order := range [][]*trial.Outcome{{a, both, b}, {a, b, both}, {b, both, a}} {
		n := newNight(config(t))
		for _, out := range order {
			record(n, abd("kill"), out)
		}
		require.Len(t, n.report().Failures, 2)
		listed := append(Keys(&n.summary.Failures[0]), Keys(&n.summary.Failures[1])...)
		require.ElementsMatch(t, n.ledger.Failures.Keys(), listed)
	}
}

func TestFixedNeedsEvidence(t *testing.T) {
	for _, answers := range []bool{false, true} {
		listed := listedFailure()
		listed[0].Test.Recurrence = &rundir.Recurrence{Failed: 7, Runs: 7}
		n, s := knowing(t, listed), abd("kill")
		record(n, s, undecided(checkers.Linearizable, "no answer"))
		n.recheck(t.Context(), n.entries[0], s, n.deadline(), func(s experiment.Spec, _ bool) planner.Result {
			if !answers {
				return n.classify(t.Context(), planner.Run{Spec: s}, undecided(checkers.Linearizable, "no answer"), nil)
			}
			r := n.execute(t.Context(), planner.Run{Spec: s}, experiment.Options{})
			count(n, &r)
			return r
		})
		next := knowing(t, n.learn(listed))
		require.Equal(t, answers, n.summary.Resolved != nil)
		require.Equal(t, answers, n.summary.NotReproduced == nil)
		record(next, abd("pause"), breaking(checkers.Linearizable))
		require.Equal(t, answers, next.summary.Failures[0].Since == "", "only a fixed failure returns as new")
	}
}

func TestViolationOfAStoppedRunCounts(t *testing.T) {
	n := newNight(config(t))
	r := n.classify(t.Context(), planner.Run{Spec: abd("kill")}, crash("late"), context.Canceled)
	count(n, &r)
	n.ledger.Interrupt()
	require.Equal(t, results.ExitBroken, n.report().ExitStatus())
}

func TestSuspectCrashStateIsAGap(t *testing.T) {
	suspect := &crashpoints.Coverage{States: 1, Unconfirmed: 1, Suspect: "the node lost data"}
	r := &hunt.Report{Blocks: []*hunt.Tally{{CrashPoints: suspect}}}
	r.Partial = true
	require.False(t, tooShort(r.Ledger(), r.Total().Runs))
	n := newNight(config(t))
	require.NoError(t, n.mergeHunt(t.Context(), n.summary.stage(huntStage), r))
	require.Contains(t, strings.Join(n.report().Doubts, "\n"), suspect.Suspect)
}

func TestUndecidedAimedRunOfAHuntHasItsReason(t *testing.T) {
	var l ledger.Ledger
	unknown := ledger.Answer{Claim: checkers.Converges, Verdict: checkers.Unknown, Reason: "no replica was read"}
	l.Add(ledger.Run{Series: ledger.Series{Name: "long-outage", Extra: true}, Answers: []ledger.Answer{unknown}})
	n := newNight(config(t))
	report := &hunt.Report{Blocks: []*hunt.Tally{{Runs: 1, Tested: 1, Ledger: &l}}}
	require.NoError(t, n.mergeHunt(t.Context(), n.summary.stage(huntStage), report))
	require.Regexp(t, unknown.Reason, n.report().Skipped)
}

func TestHuntThatCannotStartIsAGap(t *testing.T) {
	n := newNight(config(t))
	n.cfg.Overrides.Nemesis = "meteor"
	require.NoError(t, n.hunt(t.Context(), n.deadline()))
	require.Contains(t, n.report().Doubts[0], "the hunt of abd could not start")
}

func TestExceptedPromiseGetsARun(t *testing.T) {
	testsize.Long(t)
	n := newNight(config(t))
	s := abd("partition,clock")
	s.Setting = "majority-lww"
	n.cfg.Settings, n.cfg.Overrides.Nemesis = []string{s.Setting}, s.Nemesis
	runNeeded(t, n, math.MaxInt)
	o := ledger.Obligation{Scope: campaign.ScopeOf(&s), Claim: checkers.NoLostWrites, Fault: "partition"}
	require.Positive(t, n.ledger.Evidence[o].Held)
	require.Empty(t, n.ledger.Unmet())
}

func TestOmissionsAreSkippedCases(t *testing.T) {
	n := newNight(config(t))
	n.expect("sim", "hunts", []string{"abd"}, "")
	var junit strings.Builder
	require.NoError(t, n.report().JUnit(&junit))
	require.Contains(t, junit.String(), `<skipped message="hunts, for lack of time">`)
}

// Both campaigns start before either has a failure, and neither finishes.
func TestFailuresAreStoredWhenFound(t *testing.T) {
	cfg, announced := config(t), 0
	for i, n := range []*night{newNight(cfg), newNight(cfg)} {
		require.NoError(t, n.makeDir())
		message := fmt.Sprint("bug ", i)
		n.cfg.Found = func(Failure) {
			announced++
			stored, err := Load(n.dir)
			require.NoError(t, err)
			require.Equal(t, results.ExitBroken, stored.ExitStatus())
			require.Contains(t, stored.Doubts, unfinished)
			for _, file := range []string{filepath.Join(n.dir, junitFile), filepath.Join(cfg.Dir, campaign.ListFile)} {
				text, err := os.ReadFile(file)
				require.NoError(t, err)
				require.Contains(t, string(text), message)
			}
		}
		r := n.classify(t.Context(), planner.Run{Spec: abd("kill")}, crash(message), nil)
		n.enter(t.Context(), &r, nil)
		require.DirExists(t, n.summary.Failures[0].Path)
	}
	require.Equal(t, 2, announced)
	listed, err := campaign.ReadList(cfg.Dir)
	require.NoError(t, err)
	require.Len(t, listed, 2)
}

func TestAFailureWithoutARateIsFixedByQuietNights(t *testing.T) {
	for world, nights := range map[string]int{experiment.Sim: 3, experiment.Docker: 7} {
		listed := listedFailure()
		listed[0].Test.World = world
		for range nights {
			require.Empty(t, listed[0].Passed)
			listed = knowing(t, listed).learn(listed) // A nightly run that does not repeat it shows nothing.
			n := knowing(t, listed)
			n.entries[0].passed, n.entries[0].evidence.Held = true, 2
			listed = n.learn(listed)
		}
		require.NotEmpty(t, listed[0].Passed)
	}
}

func TestAPromiseThatAllFaultsSuspendIsNamed(t *testing.T) {
	cfg := config(t)
	cfg.Worlds, cfg.Settings, cfg.Overrides.Nemesis = []string{experiment.Docker}, []string{"abd-nofsync"}, "power"
	n := newNight(cfg)
	n.plan(t.Context(), experiment.Docker)
	require.Regexp(t, "linearizable[^:]*does not promise", n.report().Skipped)
}
