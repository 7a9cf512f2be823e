package faultfs

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

var oldXattrs = map[string][]byte{"user.changed": []byte("old"), "user.removed": {}}

// attributedFile returns the root of an unmounted disk, and its durable file "f" with oldXattrs.
func attributedFile(t *testing.T) (root, file *node) {
	d := New(t.TempDir(), "")
	path := filepath.Join(d.backing, "f")
	require.NoError(t, os.WriteFile(path, []byte("data"), 0o600))
	need.Facility(t, "extended attributes", writeXattrs(path, oldXattrs))
	loopback, err := fs.NewLoopbackRoot(d.backing)
	require.NoError(t, err)
	root = &node{LoopbackNode: loopback.(*fs.LoopbackNode), disk: d}
	raw := fs.NewNodeFS(root, &fs.Options{})
	require.Equal(t, fuse.OK, raw.Lookup(nil, &fuse.InHeader{NodeId: 1}, "f", &fuse.EntryOut{}))
	return root, root.GetChild("f").Operations().(*node)
}

func storedXattrs(t *testing.T, root *node) map[string][]byte {
	f, err := os.Open(root.backingOf("f"))
	require.NoError(t, err)
	defer f.Close()
	all, err := readXattrs(f)
	require.NoError(t, err)
	return all
}

func TestXattrsInAPowerLoss(t *testing.T) {
	changed := map[string][]byte{"user.changed": []byte("new"), "user.added": []byte("new")}
	for name, c := range map[string]struct {
		sync, syncDir, unlink bool
		flags                 uint32
		loss                  harness.PowerLoss
		want                  map[string][]byte
	}{
		"unsynced":             {loss: harness.LoseUnsynced, want: oldXattrs},
		"synced":               {sync: true, loss: harness.LoseUnsynced, want: changed},
		"synced and reordered": {sync: true, loss: harness.LoseReordered, want: changed},
		"fdatasync":            {sync: true, flags: fsyncDataOnly, loss: harness.LoseUnsynced, want: oldXattrs},
		"journal committed":    {syncDir: true, loss: harness.LoseUnsynced, want: changed},
		"unsynced and removed": {unlink: true, loss: harness.LoseUnsynced, want: oldXattrs},
		"synced and removed":   {sync: true, unlink: true, loss: harness.LoseUnsynced, want: changed},
	} {
		synctest.Test(t, func(t *testing.T) { // nothing becomes durable by its age
			ctx := t.Context()
			root, file := attributedFile(t)
			h, _, errno := file.Open(ctx, syscall.O_RDWR)
			require.Zero(t, errno)
			require.Equal(t, syscall.EEXIST, file.Setxattr(ctx, "user.changed", nil, unix.XATTR_CREATE))
			for attr, value := range changed {
				require.Zero(t, file.Setxattr(ctx, attr, value, 0))
			}
			require.Zero(t, file.Removexattr(ctx, "user.removed"))
			if c.sync {
				require.Zero(t, file.Fsync(ctx, h, c.flags))
			}
			if c.syncDir {
				require.Zero(t, root.Fsync(ctx, nil, 0))
			}
			if c.unlink {
				require.Zero(t, root.Unlink(ctx, "f"))
			}
			buf := make([]byte, 100)
			size, _ := file.Getxattr(ctx, "user.added", buf)
			require.Equal(t, "new", string(buf[:size]), name)
			size, _ = file.Listxattr(ctx, buf)
			require.Contains(t, string(buf[:size]), "user.added\x00", name)
			require.Zero(t, file.Release(ctx, h))
			require.NoError(t, root.disk.LosePower(c.loss, rand.New(rand.NewPCG(1, 0))), name)
			require.Equal(t, c.want, storedXattrs(t, root), name)
		})
	}
}

func TestXattrsCountAsData(t *testing.T) {
	root, file := attributedFile(t)
	files := &root.disk.Files
	files.Watch("/data")
	require.Zero(t, file.Setxattr(t.Context(), "user.value", []byte("7"), 0))
	require.EqualValues(t, 1, files.Use(nil).Writes)
	files.Start("/data")
	require.Equal(t, []string{"/data/f"}, files.Use(nil).Unread)
	_, errno := file.Getxattr(t.Context(), "user.value", make([]byte, 1))
	require.Zero(t, errno)
	require.Equal(t, []string{"/data/f"}, files.Use(nil).Written)
}

func TestSnapshotsKeepXattrs(t *testing.T) {
	root, _ := attributedFile(t)
	v := volume{root.disk}
	files, err := v.Load("")
	require.NoError(t, err)
	require.NoError(t, v.Remove("f"))
	require.NoError(t, v.Create("f", files["f"]))
	require.Equal(t, oldXattrs, storedXattrs(t, root))
}

func TestUnsupportedCallsAreNamed(t *testing.T) {
	root, file := attributedFile(t)
	calls := make(chan string, 2)
	root.disk.Unsupported = calls
	file.Getxattr(t.Context(), "security.capability", nil) // the kernel's own request
	for range 2 {                                          // a full channel blocks nothing
		require.Equal(t, syscall.EOPNOTSUPP, file.Setxattr(t.Context(), "trusted.a", nil, 0))
		root.Tmpfile(t.Context(), 0, 0, nil)
	}
	close(calls)
	require.Equal(t, `setxattr in the namespace "trusted"`, <-calls)
	require.Equal(t, "open with O_TMPFILE", <-calls)
}
