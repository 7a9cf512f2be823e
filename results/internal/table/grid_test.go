package table

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestUnder(t *testing.T) {
	require.Equal(t, "without faults", under([]string{"none"}))
	require.Equal(t, "under kill, all faults", under([]string{"kill", "all"}))
	require.Equal(t, "without faults and under partition", under([]string{"none", "partition"}))
}
