package planner

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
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

func execute(ctx context.Context, run Run) (r Result) {
	r.Outcome, r.Err = experiment.Execute(ctx, run.Spec, experiment.Options{})
	return r
}

func untilFailure(r Result) bool { return len(r.Findings) == 0 }

func seriesOf(s experiment.Spec, runs int) *Series {
	return NewSeries(Request{Spec: s, Budget: Budget{Runs: runs}})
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
	require.Equal(t, "partition@1x,kill", p.shares[1].spec.Nemesis)
}

func TestPromiseThatEveryFaultSuspendsIsNamed(t *testing.T) {
	p := seriesOf(exceptClock(t, "abd", "clock"), 1)
	require.Equal(t, 1, p.Runs)
	require.Equal(t, []string{"linearizable, no-lost-write, which the setting only does not promise under these faults in sim"},
		p.Ledger.Omitted)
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
				return Result{Err: errors.New("no space left on device")}
			}
			r := execute(ctx, run)
			close(violated)
			<-ctx.Done()
			r.Err = ctx.Err()
			return r
		}, untilFailure)
		require.Equal(t, tally.Broken, p.Ledger.Status())
	}
}
