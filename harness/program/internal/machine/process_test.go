package machine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

// The watchdog bounds one computation, not a life. An error of the disk is no excuse to it.
func TestWatchdog(t *testing.T) {
	c, clock := newCluster(t, 2, 1)
	c.fuel = 1 << 20
	old, stuck := c.Machine(0), c.Machine(1)
	lives, hangs := start(t, old, "files"), start(t, stuck, "hang")
	writer{p: stuck.process}.fail("", harness.DiskSync)
	require.Equal(t, eIO, stuck.process.admit(harness.DiskSync, stuck.disk.root, harness.NoOffset))
	clock.run(1500 * time.Millisecond)
	old.process.fuel.Set(1)
	clock.run(5 * time.Second)
	require.Empty(t, *lives)
	require.Contains(t, (*hangs)[0].How, "computes forever")
	require.Empty(t, (*hangs)[0].DiskError)
}

// Processes that drew the same numbers would choose the same names and timeouts.
func TestEachProcessHasItsOwnLuck(t *testing.T) {
	c, _ := newCluster(t, 2, 1)
	drawn := map[uint64]bool{}
	for i := range 4 {
		m := c.Machine(i % 2)
		start(t, m, "ops")
		drawn[m.process.rand.Uint64()] = true
		m.Kill()
	}
	require.Len(t, drawn, 4)
}

// A process that is ended from outside gives its memory back.
func TestMemoryIsGivenBack(t *testing.T) {
	x, err := guest()
	require.NoError(t, err)
	c, clock := newCluster(t, 1, 1)
	start(t, c.Machine(0), "ops")
	clock.run(time.Second)
	free := len(x.memory.free)
	c.Machine(0).Kill()
	require.Len(t, x.memory.free, free+1)
}
