package harness

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Two faults may wait for the same node.
func TestAwaitedNodes(t *testing.T) {
	var y readiness
	for _, node := range []int{2, 1, 2} {
		y.begin(node)
	}
	y.record(Rejoin{Node: 2})
	require.Equal(t, []int{1, 2}, y.awaited())
	y.record(Rejoin{Node: 2})
	y.record(Rejoin{Node: 1})
	require.Empty(t, y.awaited())
}
