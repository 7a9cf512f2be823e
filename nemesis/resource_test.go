package nemesis_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/nemesis"
)

func TestAmountsOfResources(t *testing.T) {
	for list, want := range map[string]string{
		"resource:cpu:all:5%":        "cpu n0 n1 n2: 5 % of a processor",
		"resource:memory:all:120%":   "memory n0 n1 n2: 120 % of the memory in use",
		"resource:files:all:spare=2": "files n0 n1 n2: 2 spare descriptors",
	} {
		specs, err := nemesis.Parse(list)
		require.NoError(t, err)
		episodes, err := nemesis.Schedule(1, specs, 3, time.Minute)
		require.NoError(t, err)
		require.Equal(t, want, episodes[0].Fault.String())
		require.ErrorContains(t, nemesis.Check(world(t), episodes), "state machines")
	}
	_, err := nemesis.Parse("resource:memory:50%:64MiB")
	require.ErrorContains(t, err, "has both")
}
