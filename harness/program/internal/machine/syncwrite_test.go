package machine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSyncedWriteBlocksOnlyItsGoroutine(t *testing.T) {
	c, clock := newCluster(t, 1, 1)
	m := c.Machine(0)
	start(t, m, "osync")
	clock.run(time.Second)
	m.LosePower()
	start(t, m, "osync")
	clock.run(2 * time.Second)
	require.Regexp(t, `(?s)found "".*others ran: true, true, true.*found "aab"`, string(m.Log()))
}
