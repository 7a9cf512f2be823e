// Package siblingstest has the test that the reference store's simulated and HTTP clients share.
package siblingstest

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// Session is what any client of a store with causal stamps does.
func Session(t *testing.T, ctx context.Context, a, b harness.Lister) {
	do := func(c harness.Client, f history.F, v history.Value) {
		require.NoError(t, c.Invoke(ctx, "k", &history.Op{F: f, Arg: v}))
	}
	read := func(c harness.Lister) history.List {
		l, err := c.InvokeAll(ctx, "k", &history.Op{F: history.ReadAll})
		require.NoError(t, err)
		return l
	}
	require.Nil(t, read(a))
	do(a, history.Delete, 0)
	do(a, history.Write, 1)
	do(b, history.Write, -2)
	require.Equal(t, history.List{-2, 1}, read(a))
	do(b, history.Write, 3) // it has read nothing
	do(a, history.Write, 4)
	require.Equal(t, history.List{3, 4}, read(b))
	do(b, history.Add, 5)
	require.Equal(t, history.List{3, 4, 5}, read(a))
	do(b, history.Delete, 0)
	require.Equal(t, history.List{5}, read(a))
	do(b, history.Write, 6)
	do(a, history.Delete, 0)
	require.Equal(t, history.List{6}, read(b))
	err := a.Invoke(ctx, "k", &history.Op{F: history.Read})
	require.True(t, harness.IsDefinite(err))
	require.ErrorContains(t, err, "use read-all")
}
