package planner

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
)

type idleMachine struct{}

func (idleMachine) Reset()          {}
func (idleMachine) Admits(int) bool { return true }

// servedWith returns the outcome of a run of one second.
func servedWith(a harness.Account) *trial.Outcome {
	ops := []history.Op{{F: history.Write, Outcome: history.OK, Return: int64(time.Second)}}
	return &trial.Outcome{Run: &harness.Result{History: &history.History{Ops: ops}, Account: &a}}
}

func TestOnlyDisturbedRunsAreRepeatedAlone(t *testing.T) {
	overloaded := servedWith(harness.Account{Overloads: []harness.Overload{{Delay: time.Second}}})
	failed := ledger.Run{Findings: []ledger.Finding{{}}}
	broken := ledger.Run{Findings: []ledger.Finding{{Kind: failure.Kind{Claim: checkers.Linearizable}}}}

	for name, c := range map[string]struct {
		result      Result
		repetitions int
	}{
		"undecided under overload":   {Result{Outcome: overloaded}, 2},
		"undecided without overload": {Result{Outcome: servedWith(harness.Account{})}, 0},
		"an anomaly":                 {Result{Outcome: overloaded, Run: ledger.Run{Unexplained: "seen"}}, 0},
		"a violation":                {Result{Outcome: overloaded, Run: broken}, 0},
		"an error under overload":    {Result{Outcome: overloaded, Run: failed, Err: context.DeadlineExceeded}, 2},
		"an error without overload":  {Result{Run: failed, Err: context.DeadlineExceeded}, 0},
		"a crash at the start":       {Result{Run: failed, Err: fmt.Errorf("node 1: %w", harness.ErrExited)}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			repetitions := 0
			p := newSingle(Request{Spec: reference(experiment.Docker, "partition"), Budget: Budget{Runs: 2}})
			pool := campaign.Pool{Jobs: 2, Gate: workpool.NewGate(idleMachine{}, 2)}
			p.Run(t.Context(), pool, func(ctx context.Context, run Run) Result {
				workpool.Steady(ctx)
				time.Sleep(time.Minute)
				if run.alone {
					repetitions++
				}

				r := c.result
				r.Series = run.series
				return r
			}, func(r Result) bool { return r.Number < 1 })

			require.Equal(t, c.repetitions, repetitions, name)
			require.Equal(t, 2, p.Ledger.Total().Runs, name)
			require.Equal(t, c.repetitions > 0, p.Ledger.Excuses() != nil, name)
		})
	}
}

func TestRealTimeHasEveryScenarioAndBeginsWithTheHeadlineFaults(t *testing.T) {
	for _, e := range catalogue.FirstRound(experiment.Program) {
		sameName := func(other *catalogue.Entry) bool { return other.Name == e.Name }
		require.True(t, slices.ContainsFunc(catalogue.FirstRound(experiment.Docker), sameName), e.Name)
	}

	var runs []Run
	rename := harness.Site{Name: "after-rename/data/log", Last: int64(time.Hour)}
	spec := reference(experiment.Docker, "partition,kill,clock")
	p := newSingle(Request{Spec: spec, Budget: Budget{Runs: 1, Rounds: 1}})
	p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(_ context.Context, run Run) Result {
		if run.Entry != nil {
			runs = append(runs, run)
		}
		return Result{Run: ledger.Run{Series: run.series}, Outcome: servedWith(harness.Account{Sites: []harness.Site{rename}})}
	}, untilFailure)

	require.Equal(t, []string{"clock", "kill", "partition"}, kindsIn(t, runs[:3]...))
	require.True(t, slices.ContainsFunc(runs, func(r Run) bool { return r.step == rename.Name }))
}

func TestEveryRequestGetsARunBeforeAnyGetsTwo(t *testing.T) {
	var order []string
	series := Series{Ledger: new(ledger.Ledger), Pool: campaign.Pool{Jobs: 1}}
	for _, setting := range []string{"abd", "caspaxos"} {
		r := Request{Spec: reference(experiment.Sim, "partition"), Budget: Budget{Runs: 2}, Each: untilFailure}
		r.Spec.Setting = setting
		r.Execute = func(_ context.Context, run Run) Result {
			order = append(order, setting)
			return Result{Run: ledger.Run{Series: run.series}}
		}
		series.Add(r)
	}

	series.Run(t.Context())
	require.Equal(t, []string{"abd", "caspaxos", "abd", "caspaxos"}, order)
}

func TestNoBudgetHidesTheErrorOfADisturbedRun(t *testing.T) {
	series := Series{Ledger: new(ledger.Ledger)}
	p := series.Add(Request{Spec: reference(experiment.Docker, "partition")})
	p.repeatAlone(Run{Priority: Further}, &Result{Err: context.DeadlineExceeded})

	run, ok := p.next(func(*Run) bool { return false })
	require.True(t, ok)
	require.True(t, run.alone)
}

func TestOverloadExcusesAMissedBoundOnlyOnce(t *testing.T) {
	for _, misses := range []int{1, 2} {
		spec := reference(experiment.Docker, "partition")
		spec.Setting = "abd"
		attempts := 0
		execute := func(_ context.Context, run Run) Result {
			r := Result{Run: ledger.Run{Series: run.series}, Spec: run.Spec, Outcome: servedWith(harness.Account{})}
			if run.Entry != nil && run.Entry.Name == "lagging-replica" {
				attempts++
				if attempts <= misses {
					r.Outcome.Results = []checkers.Result{{Claim: checkers.Recovers, Code: checkers.Overloaded}}
				}
			}
			return r
		}

		// The budget ends with the first attempt, so the queue never becomes empty.
		series := Series{Ledger: new(ledger.Ledger), Pool: campaign.PoolFor(experiment.Docker, 1)}
		series.Admits = func(*Run) bool { return attempts == 0 }
		series.Add(Request{Spec: spec, Budget: Budget{Runs: 1, Rounds: 1}, Execute: execute, Each: untilFailure})
		series.Run(t.Context())

		require.Equal(t, 2, attempts)
		require.Len(t, series.Ledger.Excuses(), 1)
		require.Equal(t, misses == 2, len(series.Ledger.Gaps) > 0)
	}
}
