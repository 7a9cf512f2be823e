package backend

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/node"
)

func imageTar(files []node.File) ([]byte, error) {
	var out bytes.Buffer
	err := writeImage(&out, files)
	return out.Bytes(), err
}

func TestImageTar(t *testing.T) {
	source := filepath.Join(t.TempDir(), "node")
	require.NoError(t, os.WriteFile(source, []byte("program"), 0o600))
	files := []node.File{
		{Path: "/usr/bin/node", Source: source},
		{Path: "/etc/node.conf", Data: []byte("x"), Mode: 0o644},
		{Path: "/usr/bin/other", Data: []byte{}},
	}
	archive, err := imageTar(files)
	require.NoError(t, err)

	type entry struct {
		name, data string
		mode       int64
	}
	var got []entry
	for r := tar.NewReader(bytes.NewReader(archive)); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		data, err := io.ReadAll(r)
		require.NoError(t, err)
		got = append(got, entry{h.Name, string(data), h.Mode})
	}
	require.Equal(t, []entry{
		{"etc/", "", 0o755}, {"etc/node.conf", "x", 0o644},
		{"usr/", "", 0o755}, {"usr/bin/", "", 0o755}, {"usr/bin/node", "program", 0o755},
		{"usr/bin/other", "", 0o755},
	}, got)

	files[0], files[1] = files[1], files[0]
	again, err := imageTar(files)
	require.NoError(t, err)
	require.Equal(t, archive, again)
}

func TestImageKey(t *testing.T) {
	key := func(entrypoint string, files ...node.File) string {
		k, err := ImageKey(node.Image{Files: files, Entrypoint: []string{entrypoint}})
		require.NoError(t, err)
		return k
	}
	a, b := node.File{Path: "/a"}, node.File{Path: "/b"}
	require.Equal(t, key("/a", a, b), key("/a", b, a))
	require.NotContains(t, []string{
		key("/b", a), key("/a", b), key("/a", a, b),
		key("/a", node.File{Path: "/a", Mode: 0o600}), key("/a", node.File{Path: "/a", Data: []byte("x")}),
	}, key("/a", a))
}

func TestImageKeyOfSource(t *testing.T) {
	source := filepath.Join(t.TempDir(), "node")
	key := func(content string, modified int64) string {
		if content != "" {
			require.NoError(t, os.WriteFile(source, []byte(content), 0o600))
			require.NoError(t, os.Chtimes(source, time.Time{}, time.Unix(modified, 0)))
		}
		k, err := ImageKey(node.Image{Files: []node.File{{Path: "/node", Source: source}}})
		require.NoError(t, err)
		return k
	}
	first := key("a", 1)
	require.Equal(t, first, key("", 0))
	require.NotEqual(t, first, key("b", 2))
	require.NotEqual(t, first, key("ab", 1))
}

func TestImageTarAttributes(t *testing.T) {
	archive, err := imageTar([]node.File{
		{Path: "/bin/tool", Mode: fs.ModeSetuid | 0o711, UID: 5, GID: 6}, {Path: "/bin", Link: "usr/bin"},
		{Path: "/tmp", Mode: fs.ModeDir}, {Path: "/tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777}, {Path: "/closed", ExactMode: true},
		{Path: "/x", Source: "doc.go", HardLink: true}, {Path: "/y", Source: "doc.go", HardLink: true}, {Path: "/z", Source: "doc.go"},
	})
	require.NoError(t, err)
	var got []string
	r := tar.NewReader(bytes.NewReader(archive))
	for h, err := r.Next(); err == nil; h, err = r.Next() {
		got = append(got, fmt.Sprintf("%c %s %o %d:%d %s", h.Typeflag, h.Name, h.Mode, h.Uid, h.Gid, h.Linkname))
	}
	require.Equal(t, []string{
		"2 bin 755 0:0 usr/bin", "0 closed 0 0:0 ", "5 tmp/ 1777 0:0 ", "5 usr/ 755 0:0 ", "5 usr/bin/ 755 0:0 ",
		"0 usr/bin/tool 4711 5:6 ", "0 x 755 0:0 ", "1 y 755 0:0 x", "0 z 755 0:0 ",
	}, got)
}

func TestImageTarRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		files []node.File
		want  string
	}{
		"nothing":        {nil, "neither Ref nor Files"},
		"relative":       {[]node.File{{Path: "node"}}, "absolute"},
		"climbing":       {[]node.File{{Path: "/../node"}}, "clean"},
		"root":           {[]node.File{{Path: "/"}}, "absolute"},
		"twice":          {[]node.File{{Path: "/a"}, {Path: "/a"}}, "twice"},
		"file as parent": {[]node.File{{Path: "/a/b"}, {Path: "/a/b/c"}}, "/a/b is also listed as a file"},
		"directory too":  {[]node.File{{Path: "/a/b"}, {Path: "/a"}}, "/a is also listed as a file"},
		"missing":        {[]node.File{{Path: "/a", Source: "/nonexistent"}}, "/nonexistent"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := imageTar(c.files)
			require.ErrorContains(t, err, c.want)
		})
	}
}
