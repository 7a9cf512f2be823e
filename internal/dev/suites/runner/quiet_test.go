package runner

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
)

// stuckOnce is a store whose node 0 ignores requests after its first restart, and works again after its second.
type stuckOnce struct {
	gossip
	boots int
}

type deafNode struct{ sim.Node }

func (deafNode) Request(uint64, any) {}

func (s *stuckOnce) Boot(h sim.Host) (sim.Node, error) {
	node, err := s.gossip.Boot(h)
	if h.ID() == 0 {
		if s.boots++; s.boots == 2 {
			return deafNode{node}, err
		}
	}
	return node, err
}

func (*stuckOnce) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

// runQuietly injects a fault twice, and returns the run and its verdicts.
func runQuietly(
	t *testing.T, system sim.System, f func() *fault, quiet *harness.QuietChecks,
) (*harness.Result, map[checkers.Claim]checkers.Result) {
	t.Helper()
	test := simTest(1)
	test.System, test.Workload.Generator, test.Quiet = system, gen.Rate(200, mix()), quiet
	test.RecoverWithin = 5 * time.Second
	test.Faults = []harness.Episode{{For: 400 * ms, Fault: f()}, {At: time.Second, For: 400 * ms, Fault: f()}}
	w, err := sim.New(sim.Config{System: system, Nodes: 3, Seed: 1})
	require.NoError(t, err)
	out, err := harness.Run(t.Context(), test, w, harness.Options{})
	require.NoError(t, errors.Join(err, w.Close(t.Context())))
	in := checkers.Input{History: out.History, Account: out.Account, Replicas: out.Replicas, Settled: out.Settled}
	verdicts := map[checkers.Claim]checkers.Result{}
	claims := []checkers.Claim{checkers.Converges, checkers.Recovers}
	for _, r := range checkers.Check(in, claims, checkers.Budget{}, checkers.JudgeOptions{}) {
		verdicts[r.Claim] = r
	}
	return out, verdicts
}

func killFirst() *fault { return kill(0) }

func TestQuietChecksFindWhatLaterWritesHide(t *testing.T) {
	for _, quiet := range []*harness.QuietChecks{nil, {MustServe: true}} {
		out, verdicts := runQuietly(t, gossip{}, killFirst, quiet) // a restarted node has lost everything
		require.Equal(t, checkers.Held, verdicts[checkers.Converges].Verdict)
		require.Len(t, out.History.Faults, 2)
	}
	out, verdicts := runQuietly(t, gossip{}, killFirst, &harness.QuietChecks{MustConverge: true})
	require.Equal(t, checkers.Broken, verdicts[checkers.Converges].Verdict)
	require.Contains(t, verdicts[checkers.Converges].Reason, "quiet check")
	require.Equal(t, checkers.Unknown, verdicts[checkers.Recovers].Verdict)
	require.Len(t, out.History.Faults, 1)
	missed := out.Account.MissedWait()
	require.GreaterOrEqual(t, missed.To-missed.From, int64(out.Account.RecoverWithin))
}

func TestQuietChecksFindWhatLaterFaultsHide(t *testing.T) {
	_, verdicts := runQuietly(t, &stuckOnce{}, killFirst, nil)
	require.Equal(t, checkers.Held, verdicts[checkers.Recovers].Verdict)
	out, verdicts := runQuietly(t, &stuckOnce{}, killFirst, &harness.QuietChecks{MustServe: true})
	require.Equal(t, checkers.Broken, verdicts[checkers.Recovers].Verdict, verdicts[checkers.Recovers].Reason)
	require.Len(t, out.History.Faults, 1)
}

func TestQuietChecksOfAHealthySystemStopTheLoadAndPass(t *testing.T) {
	pause := func() *fault {
		return &fault{
			kind:  "pause",
			apply: func(ctx context.Context, w harness.World) error { return w.Pause(ctx, 2, time.Minute) },
			heal:  func(ctx context.Context, w harness.World) error { return w.Resume(ctx, 2) },
		}
	}
	out, verdicts := runQuietly(t, gossip{}, pause, &harness.QuietChecks{MustConverge: true, MustServe: true})
	require.Equal(t, checkers.Held, verdicts[checkers.Converges].Verdict)
	require.Equal(t, checkers.Held, verdicts[checkers.Recovers].Verdict)
	waits := out.Account.QuietWaits
	require.Len(t, waits, 6)
	require.Less(t, waits[2].To, out.History.Faults[1].Start)
	for _, w := range waits {
		during := func(o history.Op) bool { return w.From < o.Call && o.Call < w.To }
		require.Equal(t, w.Loaded, slices.ContainsFunc(out.History.Ops, during))
	}
}
