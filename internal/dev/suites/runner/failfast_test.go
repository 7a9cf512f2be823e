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

// forgetful is a store that acknowledges writes and discards them.
type forgetful struct {
	gossip
	opaque, diverges bool
}

type forgetfulNode struct{ gossipNode }

func (forgetful) Boot(h sim.Host) (sim.Node, error) { return &forgetfulNode{gossipNode{h: h}}, nil }

func (n *forgetfulNode) Request(id uint64, _ any) { n.h.Reply(id, history.Nil) }

func (s forgetful) Inspect(_ context.Context, _ harness.World, node int, keys []string) ([]harness.Replica, error) {
	if s.opaque {
		return nil, errors.ErrUnsupported
	}
	row := make([]harness.Replica, len(keys))
	row[0] = harness.Replica{Present: s.diverges && node == 0, Value: 1}
	return row, nil
}

func TestFailedRunLeavesAwaitedClaimsUnknown(t *testing.T) {
	const broken, unknown = checkers.Broken, checkers.Unknown
	for name, c := range map[string]struct {
		system             forgetful
		byHistory, byReads bool
		cut                harness.Wait
		durable, converges checkers.Verdict
	}{
		"no certain violation":     {forgetful{}, false, false, "", broken, unknown},
		"outdated replicas":        {forgetful{}, false, true, harness.WaitReplicas, unknown, unknown},
		"outdated reads":           {forgetful{opaque: true}, false, true, harness.WaitReads, unknown, unknown},
		"divergence":               {forgetful{diverges: true}, true, true, harness.WaitReplicas, unknown, unknown},
		"divergence is left alone": {forgetful{diverges: true}, false, true, "", broken, broken},
	} {
		t.Run(name, func(t *testing.T) {
			failed := func(_ *history.History, reads [][]harness.Replica, _ bool) bool {
				return c.byHistory || (c.byReads && reads != nil)
			}
			out, verdicts := judged(t, c.system, harness.Options{Failed: failed}, func(test *harness.Test) {
				test.Workload.Generator = gen.Rate(200, mix())
			})
			require.Equal(t, c.cut, out.Account.CutShort)
			require.NotNil(t, out.FinalReads)
			require.Equal(t, c.durable, verdicts[checkers.NoLostWrites])
			require.Equal(t, c.converges, verdicts[checkers.Converges])
		})
	}
}

func TestCrashEndsTheWaitForRecovery(t *testing.T) {
	failed := func(_ *history.History, _ [][]harness.Replica, crashed bool) bool { return crashed }
	out, verdicts := judged(t, &wedged{crashes: true}, harness.Options{Failed: failed}, func(test *harness.Test) {
		test.Faults = []harness.Episode{{For: time.Second, Fault: kill(1)}}
	})
	require.Equal(t, harness.WaitRecovery, out.Account.CutShort)
	require.Less(t, out.History.End(), int64(time.Minute))
	requireOnlyBroken(t, verdicts, checkers.NoCrash)
}

func TestUnjudgedWaitsAreSkipped(t *testing.T) {
	for _, system := range []forgetful{{}, {opaque: true}, {diverges: true}} {
		out, verdicts := judged(t, system, harness.Options{}, func(test *harness.Test) {
			test.Workload.Generator = gen.Rate(200, mix())
			test.Unjudged = []harness.Wait{harness.WaitReads}
		})
		require.Equal(t, system.diverges, verdicts[checkers.Converges] == checkers.Broken)
		require.Equal(t, harness.WaitReads, out.Account.CutShort)
		require.Equal(t, checkers.Unknown, verdicts[checkers.NoLostWrites])
	}
}
