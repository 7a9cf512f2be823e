package supervisor

import (
	"archive/tar"
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/rootfs"
)

func TestExtractStaysInRoot(t *testing.T) {
	outside, root := t.TempDir(), t.TempDir()
	t.Cleanup(func() { require.NoError(t, rootfs.RemoveAll(root)) })
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for _, h := range []tar.Header{
		{Typeflag: tar.TypeSymlink, Name: "absolute", Linkname: outside},
		{Typeflag: tar.TypeSymlink, Name: "relative", Linkname: "../" + filepath.Base(outside)},
		{Typeflag: tar.TypeSymlink, Name: "replaced", Linkname: outside + "/d"},
		{Typeflag: tar.TypeDir, Name: "closed/", Mode: 0o555},
		{Name: "absolute/a"}, {Name: "relative/b"}, {Name: "../" + filepath.Base(outside) + "/c"}, {Name: "replaced"}, {Name: "closed/e"},
	} {
		require.NoError(t, w.WriteHeader(&h))
	}
	require.NoError(t, w.Close())
	require.NoError(t, extract(&archive, root))

	escaped, err := os.ReadDir(outside)
	require.NoError(t, err)
	require.Empty(t, escaped)
	for _, name := range []string{outside + "/a", filepath.Base(outside) + "/b", filepath.Base(outside) + "/c", "replaced", "closed/e"} {
		require.FileExists(t, filepath.Join(root, name))
	}
	info, err := os.Stat(filepath.Join(root, "closed"))
	require.NoError(t, err)
	require.Equal(t, fs.ModeDir|0o555, info.Mode())
}
