package runner

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// rejecter is gossip whose node 1 rejects removals as absent until a time. Removals have no effect.
type rejecter struct {
	gossip
	until time.Duration

	// afterRejection replaces the answers of node 1 to reads, once it has rejected a removal after the load.
	afterRejection func(*history.Op) error
	rejected       bool
}

const endOfLoad = time.Second

func (r *rejecter) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := r.gossip.Open(ctx, w, node)
	return rejecterClient{c.(gossipClient), r}, err
}

type rejecterClient struct {
	gossipClient
	*rejecter
}

func (c rejecterClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	now := time.Duration(c.w.Now())
	if err := c.gossipClient.Invoke(ctx, key, op); err != nil {
		return err
	}

	switch {
	case op.F == history.Read && c.rejected && c.afterRejection != nil:
		return c.afterRejection(op)
	case op.F == history.Delete && c.node == 1 && now < c.until:
		op.SetFoundAbsent()
		c.rejected = c.rejected || now > endOfLoad+10*ms
	case op.F == history.Delete:
		op.Out = history.Nil
	}
	return nil
}

func TestNodeThatRejectsRemovalsIsProbed(t *testing.T) {
	const settle, forever = time.Minute, time.Hour

	forget := func(op *history.Op) error {
		op.Out = history.Nil
		return nil
	}
	fail := func(*history.Op) error { return errors.New("no answer") }

	for name, tc := range map[string]struct {
		system rejecter
		want   []harness.RemovalProbe
	}{
		"it has resumed during the load": {rejecter{until: endOfLoad / 2}, nil},
		"it catches up":                  {rejecter{until: settle / 2}, []harness.RemovalProbe{{Node: 1, Acknowledged: true}}},
		"it has stopped":                 {rejecter{until: forever}, []harness.RemovalProbe{{Node: 1}}},
		"it removes although it rejects": {rejecter{until: forever, afterRejection: forget}, nil},
		"it stops answering":             {rejecter{until: forever, afterRejection: fail}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			deletes := gen.Func(func(gen.Context) gen.Op { return gen.Op{F: history.Delete} })
			test := newTest(&tc.system)
			test.Workload.Generator = gen.Rate(500, gen.Mix(gen.Weight(2, mix()), gen.Weight(1, deletes)))
			test.Before = endOfLoad
			test.Settle = settle

			// The replicas are not awaited, because the removals never take effect.
			test.Unjudged = []harness.Wait{harness.WaitReplicas, harness.WaitReads}

			r, err := runSim(t, t.Context(), test, harness.Options{})
			require.NoError(t, err)
			require.Equal(t, tc.want, r.Account.RemovalProbes)
			require.Equal(t, r.Account.Invoked, len(r.History.Ops), "the history omits the probe")
		})
	}
}
