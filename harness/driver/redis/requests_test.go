package redis

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/driver"
	"github.com/assay-chaos/assay/harness/history"
)

func TestOwnCommands(t *testing.T) {
	d := Driver{
		Read: "T.GET users {key}", Write: "T.PUT users {key} {value} 'AFTER {session}'", Value: "0",
		Requests: driver.Requests{
			Absent: "^NOKEY|^LOADING", SessionField: "1", InitialSession: "0",
			Set: driver.Set{Add: "T.ADD {key} {value}", Read: "T.LIST {key}"},
		},
	}
	info, err := d.Describe()
	require.NoError(t, err)
	require.Equal(t, []bool{false, false, false}, []bool{info.CAS, info.Deletes, info.Inspects})
	require.Equal(t, []string{"set"}, info.Native)

	f := newFake(t, script{
		"T.GET users a": bulks("7", "12"), "T.GET users b": "-NOKEY b", "T.GET users c": "-LOADING",
		"T.GET users ready": "-NOKEY ready", "T.PUT": "+OK", "T.LIST": bulks("5", "3"),
	})
	cluster := clusterOf(1, f)
	require.NoError(t, d.Ready(t.Context(), cluster, 0))
	f.commands()

	c := open(t, d, cluster, 0)
	ctx := harness.WithSession(t.Context(), new(harness.Session))
	require.NoError(t, c.Put(ctx, "a", "6"))
	value, err := c.Get(ctx, "a")
	require.NoError(t, err)
	require.Equal(t, "7", value)
	require.NoError(t, c.Put(ctx, "a", "8"))
	require.Equal(t, []string{"T.PUT users a 6 AFTER 0", "T.GET users a", "T.PUT users a 8 AFTER 12"}, f.commands())

	value, err = c.Get(ctx, "b")
	require.NoError(t, err)
	require.Empty(t, value)

	_, err = c.Get(ctx, "c")
	require.ErrorContains(t, err, "LOADING", "a refusal says nothing about the key")

	list, err := c.InvokeAll(harness.WithDataType(ctx, harness.TypeSet), "s", &history.Op{F: history.ReadAll})
	require.NoError(t, err)
	require.Equal(t, history.List{3, 5}, list)

	_, err = d.Inspect(t.Context(), cluster, 0, []string{"a"})
	require.ErrorIs(t, err, errors.ErrUnsupported, "the server's own read may ask other nodes")
}
