package sources

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyMainPackagesHaveCommands(t *testing.T) {
	require.False(t, Running().HasCommand(t.Context()))
	require.True(t, Program{Package: "example.org/installed"}.HasCommand(t.Context()))
	require.True(t, Program{Package: Module + "/cmd/assay", Test: true}.HasCommand(t.Context()))
	require.False(t, Program{Package: Module + "/absent", Test: true}.HasCommand(t.Context()))
}

func TestCommandIsFoundOutsideItsModule(t *testing.T) {
	skipIfTrimmed(t)

	t.Chdir(t.TempDir())
	require.True(t, Program{Package: Module + "/examples/primarybackup", Test: true}.HasCommand(t.Context()))
}
