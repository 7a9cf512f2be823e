package node_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/node"
)

func TestOverrideArguments(t *testing.T) {
	for _, c := range []struct{ cmd, args, want string }{
		{"-id=1", "-v", "-id=1 -v"},
		{"-log=info -id=1", "-log=debug", "-log=debug -id=1"},
		{"--log info --id 1", "--log=debug", "--log debug --id 1"},
		{"-sync -id=1", "-sync=false", "-sync=false -id=1"},
		{"-logfile=a", "-log=debug", "-logfile=a -log=debug"},
		{"-tag=a", "-tag=b -tag=c", "-tag=b -tag=c"},
		{"-c a=1", "-c a=2", "-c a=1 -c a=2"},
	} {
		original := node.Container{Cmd: strings.Fields(c.cmd)}
		got := node.Override{Args: strings.Fields(c.args)}.Apply(original)
		require.Equal(t, strings.Fields(c.want), got.Cmd)
		require.Equal(t, strings.Fields(c.cmd), original.Cmd, "the system's own value is not modified")
	}
}

func TestOverrideReachesVariants(t *testing.T) {
	original := node.Container{Entrypoint: []string{"db", "-log=info"}, Cmd: []string{"-join"}, Env: map[string]string{"A": "1", "B": "1"},
		Variants: map[string]node.Variant{"first": {Cmd: []string{"-init"}, Env: map[string]string{"A": "2"}}, "new": {Image: "v2"}}}
	c := node.Override{Args: []string{"-log=debug", "-v"}, Env: []string{"A=x=y"}}.Apply(original)
	for variant, cmd := range map[string]string{"": "-join", "first": "-init", "new": "-join"} {
		got := c.With(variant)
		require.Equal(t, []string{"db", "-log=debug", cmd, "-v"}, append(got.Entrypoint, got.Cmd...), variant)
		require.Equal(t, map[string]string{"A": "x=y", "B": "1"}, got.Env, variant)
	}
	require.Equal(t, "2", original.With("first").Env["A"])
}
