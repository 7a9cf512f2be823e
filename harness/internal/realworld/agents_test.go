package realworld

import (
	"bytes"
	"debug/elf"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/agent"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestAgentBinaryIsBuiltWhenThisProgramCannotBeOne(t *testing.T) {
	testsize.Long(t)
	require.False(t, agent.SelfIsAgent(), "a test binary does not call agent.MaybeMain")
	b, err := agentBinary(t.Context(), "arm64")
	require.NoError(t, err)
	program, err := elf.NewFile(bytes.NewReader(b))
	require.NoError(t, err)
	require.Equal(t, elf.EM_AARCH64, program.Machine)
}
