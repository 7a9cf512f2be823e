package runner

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

// limited is a store that rejects values above a size, and records the options of its operations.
type limited struct {
	gossip
	limit int
	sizes []int
	modes map[string]int
}

type limitedClient struct {
	harness.Client
	of *limited
}

func (s *limited) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	c, err := s.gossip.Open(ctx, w, node)
	return limitedClient{c, s}, err
}

func (c limitedClient) Invoke(ctx context.Context, key string, op *history.Op) error {
	o := harness.OpOptionsOf(ctx)
	if mode, ok := o.Modes["reads"]; ok {
		c.of.modes[mode]++
	}
	if o.Size > 0 {
		c.of.sizes = append(c.of.sizes, len(o.Pad(op.Arg.String())))
	}
	if o.Size > c.of.limit {
		return harness.Definite(errors.New("too large"))
	}
	return c.Client.Invoke(ctx, key, op)
}

func TestLargeValuesAndModes(t *testing.T) {
	run := func(limit int) (*limited, *harness.Result) {
		system, test := &limited{limit: limit, modes: map[string]int{}}, simTest(1)
		test.System, test.Faults, test.Workload.Generator = system, nil, gen.Rate(100, mix())
		test.Large, test.Modes = harness.LargeValues{Count: 3, Limit: 1000}, map[string][]string{"reads": {"", "local"}}
		out, err := runSim(t, t.Context(), test, harness.Options{})
		require.NoError(t, err)
		return system, out
	}
	system, out := run(1000)
	require.Empty(t, out.Account.Warnings)
	require.Len(t, system.sizes, 3)
	require.Equal(t, 1000, system.sizes[0])
	require.InDeltaSlice(t, []int{750, 750}, system.sizes[1:], 250)
	require.Equal(t, len(out.History.Ops), system.modes[""]+system.modes["local"])
	require.InEpsilon(t, system.modes[""], system.modes["local"], 0.3)

	system, out = run(999)
	require.Len(t, system.sizes, 4+9, "the attempts before the first served operation do not count")
	require.Len(t, out.Account.Warnings, 1)
	require.Contains(t, out.Account.Warnings[0], "no large value was acknowledged")
}
