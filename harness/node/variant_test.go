package node_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/node"
)

func TestVariantWithValue(t *testing.T) {
	c := node.Container{Cmd: []string{"--new"}, Variants: map[string]node.Variant{
		"join":   {Cmd: []string{"--members={value}"}, Env: map[string]string{"MEMBERS": "{value}"}},
		"join=x": {Cmd: []string{"--exact"}},
	}}
	started := func(request string) node.Container { return c.With(c.VariantsFor(request, false, false)...) }
	for _, value := range []string{"a=1,b=2", "c=3"} {
		got := started("join=" + value)
		require.Equal(t, []string{"--members=" + value}, got.Cmd)
		require.Equal(t, map[string]string{"MEMBERS": value}, got.Env)
	}
	require.Equal(t, []string{"--exact"}, started("join=x").Cmd, "a name may contain =")
	require.Empty(t, c.VariantsFor("other=1", false, false))
}
