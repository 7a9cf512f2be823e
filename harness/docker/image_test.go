package docker

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func imageTar(files []File) ([]byte, error) {
	var out bytes.Buffer
	err := writeImage(&out, files)
	return out.Bytes(), err
}

func TestImageTar(t *testing.T) {
	source := filepath.Join(t.TempDir(), "node")
	require.NoError(t, os.WriteFile(source, []byte("program"), 0o600))
	files := []File{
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
	key := func(entrypoint string, files ...File) string {
		k, err := Image{Files: files, Entrypoint: []string{entrypoint}}.key()
		require.NoError(t, err)
		return k
	}
	a, b := File{Path: "/a"}, File{Path: "/b"}
	require.Equal(t, key("/a", a, b), key("/a", b, a))
	require.NotContains(t, []string{
		key("/b", a), key("/a", b), key("/a", a, b),
		key("/a", File{Path: "/a", Mode: 0o600}), key("/a", File{Path: "/a", Data: []byte("x")}),
	}, key("/a", a))
}

func TestImageMayFill(t *testing.T) {
	c, seed := Container{DataDir: "/data/"}, []File{{Path: "/data/seed"}}
	require.False(t, Image{Files: []File{{Path: "/database"}}}.mayFill(c))
	require.True(t, Image{Ref: "etcd"}.mayFill(c))
	require.True(t, Image{Files: seed}.mayFill(c))
	require.True(t, Image{}.mayFill(Container{DataDir: "/data", Files: seed}))
}

func TestImageTarRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		files []File
		want  string
	}{
		"nothing":        {nil, "neither Ref nor Files"},
		"relative":       {[]File{{Path: "node"}}, "absolute"},
		"climbing":       {[]File{{Path: "/../node"}}, "clean"},
		"root":           {[]File{{Path: "/"}}, "absolute"},
		"twice":          {[]File{{Path: "/a"}, {Path: "/a"}}, "twice"},
		"file as parent": {[]File{{Path: "/a/b"}, {Path: "/a/b/c"}}, "/a/b is also listed as a file"},
		"directory too":  {[]File{{Path: "/a/b"}, {Path: "/a"}}, "/a is also listed as a file"},
		"missing":        {[]File{{Path: "/a", Source: "/nonexistent"}}, "/nonexistent"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := imageTar(c.files)
			require.ErrorContains(t, err, c.want)
		})
	}
}
