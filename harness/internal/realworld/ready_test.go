//go:build !wasip1

package realworld

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/node"
)

func TestNoticesOfANodeThatIsNotReady(t *testing.T) {
	var seconds []float64
	for at := nextNotice(0); at < 5*time.Minute; at = nextNotice(at) {
		seconds = append(seconds, at.Seconds())
	}
	require.Equal(t, []float64{10, 20, 40, 80, 160}, seconds)

	n := &member{run: node.Container{Ports: []int{6380, 9121}}}
	n.ports.Store(&map[int]string{6380: "127.0.0.1:42505"})
	require.Contains(t, n.portHint(), "127.0.0.1:42505 is the node's port 6380")
}
