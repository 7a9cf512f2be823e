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

func TestMachinesReadDifferentWallClocksAtOneInstant(t *testing.T) {
	readings := map[uint64]bool{}
	for index := range 3 {
		c := newCaller(t)
		c.p.m.index = index
		require.Equal(t, success, c.call("clock_time_get", realtime, 0, answer))
		readings[c.memory.uint64(answer)] = true
		require.Zero(t, c.p.m.felt.ClockOffset, "it is not a fault")
	}
	require.Len(t, readings, 3)
}

func TestRetriesWithoutADescriptorPassTime(t *testing.T) {
	c := newCaller(t)
	c.p.nofile = 1
	calls := 0
	for end := c.p.now + int64(time.Second); c.p.now < end; calls++ {
		require.Equal(t, eMFILE, c.call("sock_accept", 2, 0, answer))
		require.Less(t, calls, 10_000)
	}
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
