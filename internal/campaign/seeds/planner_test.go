package seeds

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

func execute(ctx context.Context, s experiment.Spec) (r Result) {
	r.Outcome, r.Err = experiment.Execute(ctx, s, experiment.Options{})
	return r
}

func untilFailure(r Result) bool { return len(r.Findings) == 0 }

func TestSuspendedPromiseGetsRuns(t *testing.T) {
	for profile, status := range map[string]int{"abd": tally.Held, "one-one": tally.Broken} {
		r, err := Execute(t.Context(), Config{Spec: exceptClock(t, profile, "partition,clock,kill"), Runs: 1, Out: t.TempDir()})
		require.NoError(t, err)
		require.Equal(t, status, r.ExitStatus(), profile)
		require.Equal(t, 2, r.Planned)
		require.Equal(t, "partition,kill", r.Runs[1].Nemesis)
		require.Empty(t, r.Ledger.Remarks())
	}
}

func TestShorterListKeepsItsTiming(t *testing.T) {
	p := NewPlanner(exceptClock(t, "abd", "partition@1x,clock,kill@after=clock"), 1, "")
	require.Equal(t, "partition@1x,kill", p.shares[1].spec.Nemesis)
}

func TestPromiseThatEveryFaultSuspendsIsNamed(t *testing.T) {
	p := NewPlanner(exceptClock(t, "abd", "clock"), 1, "")
	require.Equal(t, 1, p.Runs)
	require.Equal(t, []string{"linearizable, no-lost-write, which the setting only does not promise under these faults in sim"},
		p.Ledger.Omitted)
}

// The reference store promises availability under clock faults alone, which gets one run of six.
func TestUnmetObligationIsRetried(t *testing.T) {
	s, _ := campaign.Defaults(sut.Subject(), experiment.Sim)
	s.Setting, s.Nemesis, s.Seed, s.Rate = "abd", "partition,clock", 1, 500
	for undecided, status := range map[int]int{1: tally.Held, 9: tally.Unknown} {
		p := NewPlanner(s, 6, "")
		p.Run(t.Context(), campaign.Pool{Jobs: 1}, func(ctx context.Context, s experiment.Spec) Result {
			if s.Nemesis == "clock" && undecided > 0 {
				undecided--
				s.Rate = 1
			}
			return execute(ctx, s)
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
		p := NewPlanner(exceptClock(t, "one-one", "partition"), 2, "")
		p.Run(ctx, campaign.Pool{Jobs: 2}, func(ctx context.Context, s experiment.Spec) Result {
			if s.Seed == 1 {
				<-violated
				if interrupted {
					interrupt()
				}
				return Result{Err: errors.New("no space left on device")}
			}
			r := execute(ctx, s)
			close(violated)
			<-ctx.Done()
			r.Err = ctx.Err()
			return r
		}, untilFailure)
		require.Equal(t, tally.Broken, p.Ledger.Status())
	}
}
