package runner

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

type overloadedWorld struct{ *memWorld }

func (overloadedWorld) WatchOverload() func() []harness.Overload {
	return func() []harness.Overload { return []harness.Overload{{From: 1e9, To: 2e9, Delay: 500 * ms}} }
}

type overloadedSystem struct{ *memSystem }

func (s overloadedSystem) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	return s.memSystem.Open(ctx, w.(overloadedWorld).memWorld, node)
}

func (s overloadedSystem) Inspect(ctx context.Context, w harness.World, n int, k []string) ([]harness.Replica, error) {
	return s.memSystem.Inspect(ctx, w.(overloadedWorld).memWorld, n, k)
}

func TestOverloadsAreOnTheHistorysClock(t *testing.T) {
	test := newTest(overloadedSystem{&memSystem{}})
	r, err := harness.Run(t.Context(), test, overloadedWorld{newMemWorld(t, 2)}, harness.Options{})
	require.NoError(t, err)
	require.Equal(t, []harness.Overload{{From: 1e9 - r.Start, To: 2e9 - r.Start, Delay: 500 * ms}}, r.Account.Overloads)
}
