package runner

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/workloads"
)

// refusingSystem has one leader, and counts how often each write was sent.
type refusingSystem struct {
	memSystem
	refusal error
	sent    map[history.Value]int
}

const fixedLeader = 2

type idleNode struct{ sim.Node }

func (*refusingSystem) Boot(sim.Host) (sim.Node, error) { return idleNode{}, nil }

func (s *refusingSystem) Open(_ context.Context, _ harness.World, node int) (harness.Client, error) {
	return refusingClient{s, node}, nil
}

func (*refusingSystem) Inspect(context.Context, harness.World, int, []string) ([]harness.Replica, error) {
	return nil, errors.ErrUnsupported
}

type refusingClient struct {
	*refusingSystem
	node int
}

func (refusingClient) Close() error { return nil }

func (c refusingClient) Invoke(_ context.Context, _ string, op *history.Op) error {
	if op.F == history.Write {
		c.sent[op.Arg]++
	}
	if c.node != fixedLeader {
		return c.refusal
	}
	return nil
}

func TestOnlyDefiniteWritesAreRepeatedAtTheLeader(t *testing.T) {
	refused := errors.New("not the leader")
	for name, c := range map[string]struct {
		refusal      error
		mostUnserved int
	}{
		"definite, with a name":      {harness.NotLeader(harness.Definite(refused), fixedLeader), 0},
		"definite, without a name":   {harness.NotLeader(harness.Definite(refused), -1), 0},
		"indefinite, with a name":    {harness.NotLeader(refused, fixedLeader), 2},
		"indefinite, without a name": {harness.NotLeader(refused, -1), 5},
	} {
		system := &refusingSystem{refusal: c.refusal, sent: map[history.Value]int{}}
		world, err := sim.New(sim.Config{System: system, Nodes: 3, Seed: 1})
		require.NoError(t, err)
		test := newTest(system)
		test.Workload = workloads.Register(workloads.RegisterOptions{Keys: 1, Rate: 2000})

		r, err := harness.Run(t.Context(), test, world, harness.Options{})
		require.NoError(t, errors.Join(err, world.Close(t.Context())))

		h := r.History
		require.Zero(t, count(h, history.Read, history.Fail)+count(h, history.Write, history.Fail), name)
		require.LessOrEqual(t, count(h, history.Write, history.Info), c.mostUnserved, name)
		require.Greater(t, count(h, history.Write, history.OK), 50, name)
		for _, op := range h.Ops {
			if op.F == history.Write && !harness.IsDefinite(c.refusal) {
				require.Equal(t, 1, system.sent[op.Arg], name)
			}
			if server, _ := op.Server(); op.Served() && op.Node != fixedLeader {
				require.Equal(t, fixedLeader, server, name)
			}
		}
	}
}
