package table

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCleanDisablesRunnerCommands(t *testing.T) {
	require.Equal(t, `\::error::a \::error::b ##\[error]c`, TableOptions{}.clean("::error::a\n::error::b ##[error]c"))
}
