package machine

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReleaseUnmapsTheMemory(t *testing.T) {
	memory, release := reserve(wasmPage)
	release()
	require.ErrorIs(t, syscall.Munmap(memory[:cap(memory)]), syscall.EINVAL, "it was still mapped")
}
