package disk

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/ledger"
)

type name string

func (n name) Path() string                { return string(n) }
func (n name) In(files harness.Files) bool { return files.Match(string(n)) }

func faulty(fault harness.Disk) (*Model[name], *ledger.Ledger) {
	l := new(ledger.Ledger)
	m := New[name](new(harness.Felt), l)
	m.Set(fault)
	return m, l
}

func TestFaultAffectsOnlyItsFiles(t *testing.T) {
	fault := harness.Disk{Files: "*.log", Delay: time.Second, Lying: true}
	fault.Fails[harness.DiskRead], fault.Hangs[harness.DiskWrite] = true, true
	m, l := faulty(fault)
	for file, want := range map[name]bool{"a.log": true, "a.db": false} {
		require.Equal(t, want, m.Admit(harness.DiskRead, file, 7) == ErrIO)
		require.NoError(t, m.Admit(harness.DiskWrite, file, 7))
		require.Equal(t, want, m.Hangs(harness.DiskWrite, file))
		require.Equal(t, want, m.IgnoreSync(file))
		m.CountSync(file, m.Delay(file))
	}
	require.False(t, m.IgnoreSyncAll())
	require.Equal(t, time.Second, m.felt.SyncTime)
	require.Equal(t, []harness.DiskHit{
		{Effect: harness.ReadFailed, File: "a.log", Offset: 7, Calls: 1},
		{Effect: harness.SyncIgnored, File: "a.log", Offset: harness.NoOffset, Calls: 1},
		{Effect: harness.SyncDelayed, File: "a.log", Offset: harness.NoOffset, Calls: 1},
	}, l.TakeHits().Hits)
}

func TestFullDiskFillsTheLastPage(t *testing.T) {
	var full harness.Disk
	full.Fails[harness.DiskAllocate] = true
	m, _ := faulty(full)
	for _, c := range []struct{ size, offset, n, fit int64 }{
		{0, 0, 1, 0}, {1, 1, 4095, 4095}, {1, 1, 4096, 4095}, {4096, 4096, 1, 0}, {1, 9000, 1, 0}, {0, 0, 0, 0},
	} {
		fit, err := m.Allocate("f", c.size, c.offset, c.n)
		require.Equal(t, c.fit, fit, "%+v", c)
		require.Equal(t, fit < c.n, err == ErrNoSpace, "%+v", c)
	}
}

func TestCorruption(t *testing.T) {
	b, page := Byte{File: 1, Offset: harness.PageSize + 1}, []byte{1, 1, 0}
	m, l := faulty(harness.Disk{DamageLimit: 1})
	flipped := m.Corrupt(b, page, func() int { return 2 })
	require.Equal(t, []byte{1, 5, 0}, flipped)
	m.Corrupted(b, "f", page, flipped)
	require.True(t, m.Spent() && m.Taken(b))

	m.Set(harness.Disk{DamageLimit: 1, Zero: true})
	require.False(t, m.Spent() || m.Taken(b), "each fault has its own limit")
	m.Corrupted(b, "f", page, m.Corrupt(b, page, nil))
	require.Equal(t, harness.Felt{Damaged: 2, DamagedBytes: 3}, *m.felt)
	require.Equal(t, []harness.DiskHit{
		{Effect: harness.BitFlipped, File: "f", Offset: b.Offset, Bytes: 1},
		{Effect: harness.PageZeroed, File: "f", Offset: harness.PageSize, Bytes: 3},
	}, l.TakeHits().Hits)
}
