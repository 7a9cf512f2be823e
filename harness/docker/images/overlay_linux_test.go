package images

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

// fakeDebian puts stand-ins for Debian's tools in PATH. They offer version 2.1 of the packages kv and
// kv-tools, whose files lie below the returned prefix, as do those of the installed version 1.0.
func fakeDebian(t *testing.T) (prefix string) {
	dir, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	prefix = filepath.Join(dir, "prefix")
	write := func(name, text string) {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, []byte("#!/bin/sh\n"+text), 0o755))
	}
	for root, version := range map[string]string{"": "1.0", dir + "/kv-tools": "2.1"} {
		write(root+prefix+"/bin/kv-tool", "# "+version)
		write(root+prefix+"/share/only-"+version, "")
	}
	for _, root := range []string{"", dir + "/kv"} {
		require.NoError(t, os.MkdirAll(root+prefix+"/bin", 0o755))
		require.NoError(t, os.Symlink("kv-tool", root+prefix+"/bin/kv"))
	}
	write(dir+"/tools/dpkg-query", `case $3 in *Files*) exec cat `+dir+`/database; esac
		[ $1 = --show ] && printf '%s | 1:1.0-1 | installed\n' kv kv-tools || find `+prefix)
	write(dir+"/tools/apt-cache", `printf '%s | 1:2.1-1 | main Packages\n' kv kv-tools`)
	write(dir+"/tools/apt-get", `echo $2 >>`+dir+`/downloads; : >${2%=*}`)
	write(dir+"/tools/dpkg-deb", `cp -a `+dir+`/$2 $3`)
	t.Setenv("PATH", dir+"/tools:"+prefix+"/bin:"+os.Getenv("PATH"))
	t.Setenv("XDG_CACHE_HOME", dir+"/cache")
	return prefix
}

func TestVersionOfPackages(t *testing.T) {
	need.Program(t, "find")
	prefix := fakeDebian(t)
	build := func(version string, packages ...string) (map[string]docker.File, error) {
		image, err := Source{Programs: []string{"kv"}, Paths: []string{prefix + "/share"}, Packages: packages, Version: version}.make(t.Context(), runtime.GOARCH)
		files := map[string]docker.File{}
		for _, f := range image.Files {
			files[strings.TrimPrefix(f.Path, prefix)] = f
		}
		return files, err
	}
	for _, c := range []struct{ wanted, is, other string }{{"", "1.0", "2.1"}, {"1", "1.0", "2.1"}, {"2", "2.1", "1.0"}, {"2.1", "2.1", "1.0"}} {
		files, err := build(c.wanted, "kv", "kv-tools")
		require.NoError(t, err)
		require.Equal(t, "kv-tool", files["/bin/kv"].Link)
		text, err := os.ReadFile(files["/bin/kv-tool"].Source)
		require.NoError(t, err)
		require.Contains(t, string(text), c.is)
		require.Contains(t, files, "/share/only-"+c.is)
		require.NotContains(t, files, "/share/only-"+c.other)
	}
	downloads, err := os.ReadFile(filepath.Join(prefix, "..", "downloads"))
	require.NoError(t, err)
	require.Equal(t, "kv=1:2.1-1\nkv-tools=1:2.1-1\n", string(downloads))

	_, err = build("3", "kv", "kv-tools")
	require.ErrorContains(t, err, "only 1:1.0-1 (installed) and 1:2.1-1")
	_, err = build("2", "kv") // its link would lead to the installed program
	require.ErrorContains(t, err, "do not have its first program")
}
