package runner

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// judged runs a test of a system with generous bounds, and returns the result and the verdicts of the claims.
func judged(t *testing.T, system sim.System, o harness.Options, change func(*harness.Test)) (
	*harness.Result, map[checkers.Claim]checkers.Verdict) {
	test := simTest(1)
	test.System, test.Workload.Generator, test.Faults = system, gen.Rate(30, mix()), nil
	test.StartTimeout, test.RecoverWithin, test.Settle = 5*time.Minute, time.Minute, time.Minute
	test.Recovery = 4 * time.Second
	change(&test)
	w, err := sim.New(sim.Config{System: system, Nodes: 3})
	require.NoError(t, err)
	out, err := harness.Run(t.Context(), test, w, o)
	require.NoError(t, errors.Join(err, w.Close(t.Context())))
	in := checkers.Input{History: out.History, Account: out.Account, Replicas: out.Replicas, Settled: out.Settled,
		FinalReads: out.FinalReads}
	verdicts := map[checkers.Claim]checkers.Verdict{}
	claims := []checkers.Claim{checkers.Recovers, checkers.Converges, checkers.NoLostWrites}
	for _, r := range checkers.Judge(in, claims, checkers.Budget{}, checkers.JudgeOptions{}) {
		verdicts[r.Claim] = r.Verdict
	}
	return out, verdicts
}

// requireOnlyBroken requires that the other claims are unknown.
func requireOnlyBroken(t *testing.T, verdicts map[checkers.Claim]checkers.Verdict, broken checkers.Claim) {
	for claim, got := range verdicts {
		want := checkers.Unknown
		if claim == broken {
			want = checkers.Broken
		}
		require.Equal(t, want, got, claim)
	}
}

func TestStopOnACrash(t *testing.T) {
	run := func(on harness.StopOn) (*harness.Result, map[checkers.Claim]checkers.Verdict) {
		return judged(t, &wedged{crashes: true}, harness.Options{}, func(test *harness.Test) {
			test.StopOn, test.Faults = on, []harness.Episode{{For: time.Second, Fault: kill(1)}}
		})
	}
	whole, _ := run(harness.StopOn{Log: true, Invariant: true, Assertion: true})
	require.Empty(t, whole.Account.EndedEarly)
	require.Greater(t, whole.History.End(), int64(time.Minute))

	stopped, verdicts := run(harness.StopOn{Crash: true})
	requireOnlyBroken(t, verdicts, checkers.NoCrash)
	require.Less(t, stopped.History.End(), int64(4*time.Second))
	require.Equal(t, whole.History.Ops[:40], stopped.History.Ops[:40])
}

func TestStopOnAnInvariant(t *testing.T) {
	out, verdicts := judged(t, gossip{}, harness.Options{}, func(test *harness.Test) {
		test.StopOn.Invariant = true
		test.Invariants = []harness.Invariant{{Name: "same",
			Read: func(_ context.Context, w harness.World, _ int) (harness.Facts, error) {
				return harness.Facts{"second": time.Duration(w.Now()).Truncate(time.Second).String()}, nil
			}}}
	})
	requireOnlyBroken(t, verdicts, checkers.Invariants)
	require.Less(t, out.History.End(), int64(2*time.Second))
}

func TestBriefRunWithAStuckFaultIsUnknown(t *testing.T) {
	hang := func(ctx context.Context, w harness.World) error { return w.Sleep(ctx, time.Hour) }
	out, verdicts := judged(t, gossip{}, harness.Options{}, func(test *harness.Test) {
		test.Brief, test.RecoverWithin = true, time.Second
		test.Faults = []harness.Episode{{For: time.Second, Fault: &fault{kind: "stuck", apply: hang, heal: hang}}}
	})
	require.Contains(t, out.Account.EndedEarly, "the fault stuck was not healed within")
	requireOnlyBroken(t, verdicts, "")
}

func TestBriefRecovery(t *testing.T) {
	for planned, want := range map[time.Duration]time.Duration{4 * time.Second: time.Second, time.Minute: time.Minute} {
		out, verdicts := judged(t, gossip{}, harness.Options{}, func(test *harness.Test) {
			test.Brief, test.Recovery, test.Workload.Generator = true, planned, gen.Rate(200, mix())
		})
		phase := out.History.Phases[2]
		require.Equal(t, want, time.Duration(phase.End-phase.Start).Truncate(time.Second))
		require.Equal(t, checkers.Held, verdicts[checkers.Recovers])
	}
}

func TestBriefRunKeepsTheBoundOfRecovery(t *testing.T) {
	kills := func(test *harness.Test) {
		test.Brief, test.Faults = true, []harness.Episode{{For: time.Second, Fault: kill(1)}}
	}
	out, _ := judged(t, &wedged{crashes: true}, harness.Options{}, kills)
	phase := out.History.Phases[2]
	require.GreaterOrEqual(t, phase.End-phase.Start, int64(time.Minute))
	require.NotNil(t, out.FinalReads[0])
	require.Less(t, len(out.Samples), 10, "the replicas were polled for a node that has crashed")

	out, _ = judged(t, &wedged{crashes: true},
		harness.Options{Unrecovered: func(*history.History, *harness.Account) bool { return true }}, kills)
	require.Equal(t, harness.PhaseSettle, out.Account.Aborted.Phase)
	require.Nil(t, out.FinalReads)
}
