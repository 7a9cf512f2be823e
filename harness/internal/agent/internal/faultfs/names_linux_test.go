package faultfs

import (
	"fmt"
	iofs "io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
)

// listing describes all that is below a directory.
func listing(t *testing.T, dir string) (lines []string) {
	require.NoError(t, filepath.Walk(dir, func(path string, info iofs.FileInfo, err error) error {
		require.NoError(t, err)
		content, _ := os.ReadFile(path) // each is empty for another type of file
		target, _ := os.Readlink(path)
		lines = append(lines, fmt.Sprint(path, info.Mode(), info.Sys().(*syscall.Stat_t).Nlink, content, target))
		return nil
	}))
	return lines
}

// To undo the end of the journal gives the tree as it was at that point. A reordered loss can be undone too.
func TestNamesAreUndone(t *testing.T) {
	dir, rng := t.TempDir(), rand.New(rand.NewPCG(1, 0))
	path := func() string { return filepath.Join(dir, []string{"a", "b", "c", "a/a", "b/a"}[rng.IntN(5)]) }
	for round := range 400 {
		var j nameLog
		moments := [][]string{listing(t, dir)}
		for i := range 30 {
			a, b := path(), path()
			if inodeAt(a) == inodeAt(b) && inodeAt(a) != 0 {
				continue // the kernel does not pass on the rename of a file to itself
			}
			op := []struct {
				nameChange
				do func() error
			}{
				{nameChange{to: a}, func() error {
					if err := unix.Mknod(a, unix.S_IFREG|0o640, 0); err != nil {
						return err
					}
					return os.WriteFile(a, []byte{byte(i)}, 0)
				}},
				{nameChange{to: a}, func() error { return os.Mkdir(a, 0o750) }},
				{nameChange{to: a}, func() error { return os.Symlink("nowhere", a) }},
				{nameChange{to: b}, func() error { return os.Link(a, b) }},
				{nameChange{from: a}, func() error { return os.Remove(a) }},
				{nameChange{from: a, to: b}, func() error { return unix.Rename(a, b) }},
				{nameChange{from: a, to: b, exchange: true}, func() error { return unix.Renameat2(0, a, 0, b, unix.RENAME_EXCHANGE) }},
			}[rng.IntN(7)]
			if j.record(op.nameChange, func() syscall.Errno { return fs.ToErrno(op.do()) }) == fs.OK {
				moments = append(moments, listing(t, dir))
			}
		}
		if round%4 > 0 {
			lost, unsynced := j.Lose(newOutage(harness.LoseReordered, rng), (*nameChange).release)
			require.Equal(t, unsynced > 0, len(lost) > 0)
			require.NoError(t, undoNames(lost))
			continue
		}
		kept := rng.IntN(len(moments))
		o := outage.Outage{Loss: harness.LoseAny, UpTo: func(int) int { return kept }}
		lost, _ := j.Lose(o, (*nameChange).release)
		require.NoError(t, undoNames(lost))
		require.Equal(t, moments[kept], listing(t, dir))
	}
}
