package workpool

import (
	"context"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"
)

func TestMemoryLimitIsTheLowestOfAllAncestors(t *testing.T) {
	for _, version := range []int{1, 2} {
		container := cgroup{limitedGroup(version, 0, 0, 0)}
		require.EqualValues(t, 1000<<20, container.memoryLimit("4:memory:/docker/1f\n0::/\n"))
	}

	host := cgroup{fstest.MapFS{
		"ci/memory.max":       {Data: []byte("500\n")},
		"ci/job/memory.max":   {Data: []byte("max\n")},
		"ci/other/memory.max": {Data: []byte("100\n")},
	}}
	require.EqualValues(t, 500, host.memoryLimit("3:cpu:/ci/other\n0::/ci/job\n"))
}

func TestAJobThatIsTooLargeRunsAlone(t *testing.T) {
	for range 2 {
		release, err := TakeMemory(t.Context(), Memory())
		require.NoError(t, err)

		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, err = TakeMemory(ctx, 1)
		require.ErrorIs(t, err, context.Canceled)
		release()
	}
}
