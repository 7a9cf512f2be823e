package planner

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/tally"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// exceptClock returns a run of a setting of the reference store that promises linearizability without clock faults.
func exceptClock(t *testing.T, profile, faults string) experiment.Spec {
	p, err := sut.ProfileByName(profile)
	require.NoError(t, err)
	s, _ := campaign.Defaults(&subject.Subject{Name: "store", Settings: []subject.Setting{{
		Name: "only", System: sut.New(p.For(3)),
		Promises: []subject.Promise{{Claim: checkers.Linearizable, Except: "clock"}, {Claim: checkers.Recovers}},
	}}}, experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate = "only", faults, 1, 500
	return s
}

func execute(ctx context.Context, run Run) Result {
	out, err := experiment.Execute(ctx, run.Spec, experiment.Options{})
	return run.Classify(ctx, out, err)
}

func untilFailure(r Result) bool { return len(r.Failures()) == 0 }

// single is a series with one request.
type single struct {
	*Series
	*Plan
}

func newSingle(r Request) single {
	s := &Series{Ledger: new(ledger.Ledger)}
	ExpectDefaults(s.Ledger, r.Spec, "")
	return single{s, s.Add(r)}
}

func seriesOf(s experiment.Spec, runs int) single {
	return newSingle(Request{Spec: s, Budget: Budget{Runs: runs}})
}

func (s single) Run(ctx context.Context, pool campaign.Pool, execute func(context.Context, Run) Result, each func(Result) bool) {
	s.Pool, s.Execute, s.Each = pool, execute, each
	s.Series.Run(ctx)
	s.Conclude(ctx)
}

func TestSuspendedPromiseGetsRuns(t *testing.T) {
	for profile, status := range map[string]int{"abd": tally.Held, "one-one": tally.Broken} {
		var last Result
		p := seriesOf(exceptClock(t, profile, "partition,clock,kill"), 1)
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, execute, func(r Result) bool {
			last = r
			return true
		})
		require.Equal(t, status, last.Status(), profile)
		require.Equal(t, status, p.Ledger.Status(), profile)
		require.Equal(t, 2, p.Runs)
		require.Equal(t, "partition,kill", last.Spec.Nemesis)
		require.Empty(t, p.Ledger.Remarks())
	}
}

func TestShorterListKeepsItsTiming(t *testing.T) {
	p := seriesOf(exceptClock(t, "abd", "partition@1x,clock,kill@after=clock"), 1)
	require.Equal(t, "partition@1x,kill", p.shares[1].Spec.Nemesis)
}

func TestPromiseThatEveryFaultSuspendsIsNamed(t *testing.T) {
	p := seriesOf(exceptClock(t, "abd", "clock"), 1)
	require.Equal(t, 1, p.Runs)
	require.Equal(t, []string{"linearizable and no-lost-write, because the setting does not promise that under these faults"},
		ledger.Sentences(p.Ledger.Missing()))
}

// The reference store promises availability under clock faults alone, which gets one run of six.
func TestUnmetObligationIsRetried(t *testing.T) {
	s, _ := campaign.Defaults(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate = "abd", "partition,clock", 1, 500
	for undecided, status := range map[int]int{1: tally.Held, 9: tally.Unknown} {
		p := seriesOf(s, 6)
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(ctx context.Context, run Run) Result {
			if run.Spec.Nemesis == "clock" && undecided > 0 {
				undecided--
				run.Spec.Rate = 1
			}
			return execute(ctx, run)
		}, untilFailure)
		require.Equal(t, status, p.Ledger.Status())
		require.Equal(t, 7, p.Runs)
	}
}

func TestViolationAfterTheEndCounts(t *testing.T) {
	for _, interrupted := range []bool{false, true} {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		violated := make(chan struct{})
		p := seriesOf(exceptClock(t, "one-one", "partition"), 2)
		p.Run(ctx, campaign.Pool{Jobs: 2, Drain: true}, func(ctx context.Context, run Run) Result {
			if run.Spec.Seed == 1 {
				<-violated
				if interrupted {
					interrupt()
				}
				return run.Classify(ctx, nil, errors.New("no space left on device"))
			}
			r := execute(ctx, run)
			close(violated)
			<-ctx.Done()
			return run.Classify(ctx, r.Outcome, ctx.Err())
		}, untilFailure)
		require.Equal(t, tally.Broken, p.Ledger.Status())
	}
}

func TestBudgetAndJobsDoNotChangeThePlan(t *testing.T) {
	made := func(jobs, most int) (runs []string, l *ledger.Ledger) {
		p := newSingle(Request{Spec: exceptClock(t, "abd", "kill,clock"), Budget: Budget{Runs: 4, Rounds: 1}})
		p.Admits = func(*Run) bool {
			most--
			return most >= 0
		}
		p.Run(t.Context(), campaign.Pool{Jobs: jobs}, execute, func(r Result) bool {
			count := p.Ledger.Counts[r.Series]
			require.LessOrEqual(t, count.Runs, count.Planned, "the run was entered before it started")
			runs = append(runs, fmt.Sprint(r.Seed, r.Spec.Nemesis))
			return true
		})
		return runs, p.Ledger
	}
	all, l := made(1, 1000)
	require.Equal(t, len(all), l.Total().Planned)

	some, l := made(3, 5)
	require.Equal(t, all[:5], some)
	require.Equal(t, tally.Held, l.Status())
	require.Regexp(t, `\d+ situations such as .*, for lack of time`, l.Omissions())

	_, l = made(1, 0)
	require.Regexp(t, "needed runs are missing: all runs", l.Doubts())
}

func TestFlexibleBudgetOutweighsFewUndecidedRuns(t *testing.T) {
	for undecided, want := range map[int]int{1: tally.Held, 4: tally.Unknown} {
		p := newSingle(Request{Spec: exceptClock(t, "abd", "kill"), Budget: Budget{Flexible: true}})
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(ctx context.Context, run Run) Result {
			if run.Index < undecided {
				run.Spec.Rate = 1
			}
			return execute(ctx, run)
		}, untilFailure)
		require.Equal(t, want, p.Ledger.Status())
		require.Equal(t, 4, p.Ledger.Total().Runs)
	}
}

func TestScenariosBeyondTheLimitOnFaultyNodesAreNamed(t *testing.T) {
	s, _ := campaign.Defaults(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis = "abd", "kill,survivable"
	q := NewSequence(Request{Spec: s, Budget: Budget{Rounds: 1}})
	require.NotEmpty(t, q.Round(0, Abilities{}))
	require.Regexp(t, "situations such as .*limits how many nodes may be faulty", ledger.Sentences(q.Ledger.Missing()))
}

func TestDeletesOfSiblingsMustRemoveOnlyWhatWasRead(t *testing.T) {
	const none, first, second, both = 0, 1, 2, 3
	for name, c := range map[string]struct {
		afterFirst, afterSecond history.Value
		works                   bool
	}{
		"removes what was read": {second, none, true},
		"removes the key":       {second, history.Nil, true},
		"removes everything":    {none, none, false},
		"is ignored":            {both, both, false},
	} {
		h := &history.History{Keys: []string{"k"}, Lists: []history.List{{}, {1}, {2}, {1, 2}}, Ops: []history.Op{
			{F: history.Write, Arg: 1}, {F: history.ReadAll, Out: first}, {F: history.Add, Arg: 2},
			{F: history.Delete}, {F: history.ReadAll, Out: c.afterFirst},
			{F: history.Delete}, {F: history.ReadAll, Out: c.afterSecond},
		}}
		for i := range h.Ops {
			h.Ops[i].Outcome, h.Ops[i].Call, h.Ops[i].Return = history.OK, int64(2*i), int64(2*i+1)
		}
		require.Equal(t, c.works, deletesWork(h), name)
	}
}
