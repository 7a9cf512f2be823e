package faultfs

import (
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestNothingChangesAfterASite(t *testing.T) {
	for site, want := range map[string]struct{ file, content string }{
		"before-truncate/data/f":  {"f", "data"},
		"after-truncate/data/f":   {"f", ""},
		"before-write/data/f":     {"f", ""},
		"after-write/data/f":      {"f", "new"},
		"after-sync/data/f":       {"f", "new"},
		"before-rename/data/N.db": {"f", "new"},
		"after-rename/data/N.db":  {"17.db", "new"},
		"before-remove/data/N.db": {"17.db", "new"},
	} {
		t.Run(site, func(t *testing.T) {
			root, file := attributedFile(t)
			ctx, d := t.Context(), root.disk
			d.dir = "/data"
			d.unmounting = true // Calls then fail instead of blocking.
			h, _, errno := file.Open(ctx, syscall.O_RDWR)
			require.Equal(t, fs.OK, errno)
			defer file.Release(ctx, h)
			Arm([]*Disk{nil, d}, harness.SiteTrap{Nodes: []int{1}, Site: harness.SitePattern(site), Lease: time.Hour}, 0)

			file.Setattr(ctx, h, &fuse.SetAttrIn{SetAttrInCommon: fuse.SetAttrInCommon{Valid: fuse.FATTR_SIZE}}, &fuse.AttrOut{})
			file.Write(ctx, h, []byte("new"), 0)
			file.Fsync(ctx, h, 0)
			root.Rename(ctx, "f", root, "17.db", 0)
			root.Unlink(ctx, "17.db")

			pass := d.Disarm()
			require.NotNil(t, pass)
			require.Equal(t, harness.SitePass{Node: 1, Site: site, Count: 1, At: pass.At}, *pass)
			require.Equal(t, syscall.EINTR, file.Fsync(ctx, h, 0))
			content, err := os.ReadFile(root.backingOf(want.file))
			require.NoError(t, err)
			require.Equal(t, want.content, string(content))
		})
	}
}

func TestDisarmedTrapHoldsNoNode(t *testing.T) {
	root, _ := attributedFile(t)
	d := root.disk
	d.unmounting = true
	Arm([]*Disk{d}, harness.SiteTrap{Nodes: []int{0}, Lease: time.Hour}, 0)
	require.Nil(t, d.Disarm())

	d.AwaitTrap(t.Context())
	require.Equal(t, fs.OK, root.Unlink(t.Context(), "f"))
	require.Len(t, d.Sites(0, 0), 2)
}
