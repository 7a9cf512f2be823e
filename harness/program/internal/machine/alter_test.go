package machine

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestFilesAreDamagedAndRolledBack(t *testing.T) {
	m, clock, open := newDisk(t, 1)
	alter := func(a harness.Alteration) harness.Damage {
		d, err := m.AlterDisk(a)
		require.NoError(t, err)
		return d
	}
	read := func() []byte {
		data, err := m.ReadFile("/log")
		require.NoError(t, err)
		return data
	}
	f := open("/log")
	f.truncate(clock.now, 10*pageSize) // preallocated
	f.write(clock.now, bytes.Repeat([]byte("x"), 2*pageSize), 0)
	syncFile(m, clock, f)
	whole := read()
	require.Zero(t, alter(harness.Alteration{Op: harness.TakeSnapshot}))

	cut := harness.DiskHit{Effect: harness.FileTruncated, File: "/log", Offset: pageSize, Bytes: pageSize}
	require.Equal(t, harness.Damage{Files: []string{"/log"}, Bytes: pageSize, Hits: []harness.DiskHit{cut}}, alter(harness.Alteration{Op: harness.Truncate, Bytes: pageSize}))
	require.Equal(t, whole[:pageSize], read())
	m.SetDisk(harness.Disk{Rot: time.Hour, Zero: true})
	require.Equal(t, make([]byte, pageSize), read())
	require.EqualValues(t, 2*pageSize, m.Felt().DamagedBytes)

	require.NoError(t, m.MkdirAll("/new"))
	open("/later").write(clock.now, []byte("y"), 0)
	undone := alter(harness.Alteration{Op: harness.Rollback})
	require.Equal(t, []string{"/later", "/log", "/new"}, undone.Files)
	require.Equal(t, []harness.DiskHit{
		{Effect: harness.FileRolledBack, File: "/later", Bytes: 1}, {Effect: harness.FileRolledBack, File: "/log", Bytes: 2 * pageSize},
	}, undone.Hits)
	require.Equal(t, whole, read())
	_, err := m.AlterDisk(harness.Alteration{Op: harness.Rollback})
	require.ErrorContains(t, err, "no snapshot")
}
