package machine

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

func TestHangingDisk(t *testing.T) {
	testsize.Long(t)
	const read, write, sync = harness.DiskRead, harness.DiskWrite, harness.DiskSync
	for _, c := range []struct {
		call           string
		hangs          []harness.DiskCall
		returns, alive bool // during the fault
	}{
		{"Write", []harness.DiskCall{write, sync}, false, true},
		{"WriteNothing", []harness.DiskCall{write, sync}, true, true},
		{"WriteNothing", []harness.DiskCall{write}, true, true},
		{"Read", []harness.DiskCall{read}, false, true},
		{"WriteAt", []harness.DiskCall{write}, false, false},
		{"WriteAt", []harness.DiskCall{write, sync}, true, true},
		{"RawRead", []harness.DiskCall{read}, false, false},
		{"RawWrite", []harness.DiskCall{write}, false, false},
		{"RawWrite", []harness.DiskCall{write, sync}, true, true},
		{"RawSyncedWrite", []harness.DiskCall{sync}, false, false},
		{"RawSyncedWrite", nil, true, true},
		{"NewFileWrite", []harness.DiskCall{write}, false, true},
		{"Fsync", []harness.DiskCall{sync}, false, false},
		{"Write", []harness.DiskCall{read, sync}, true, true},
	} {
		cluster, clock := newCluster(t, 1, 1)
		m := cluster.Machine(0)
		start(t, m, "stall", c.call)
		var fault harness.Disk
		for _, call := range c.hangs {
			fault.Hangs[call] = true
		}
		m.SetDisk(fault)
		clock.run(time.Minute)
		require.Equal(t, c.returns, strings.Contains(string(m.Log()), "returned"), "%+v", c)
		require.Equal(t, c.alive, strings.Contains(string(m.Log()), "alive"), "%+v", c)
		require.Zero(t, m.Felt().Resumed)

		m.SetDisk(harness.Disk{})
		clock.run(2 * time.Minute)
		require.Contains(t, string(m.Log()), "returned <nil>", "%+v", c)
		require.Contains(t, string(m.Log()), "alive")
		require.Equal(t, m.Felt().Hung, m.Felt().Resumed)
	}
}

func TestEmptyWriteSucceedsOnAFailingDisk(t *testing.T) {
	cluster, clock := newCluster(t, 1, 1)
	m := cluster.Machine(0)
	start(t, m, "stall", "WriteNothing")
	var fault harness.Disk
	fault.Fails[harness.DiskWrite] = true
	m.SetDisk(fault)
	clock.run(time.Minute)
	require.Contains(t, string(m.Log()), "returned <nil>")
}
