// Package modproxy serves a few small modules from a directory, for tests of builds.
package modproxy

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Program points the go command at a proxy and an empty module cache, and returns the directory of a
// main package. The program contains the text "lib VERSION with base VERSION".
//
// It uses example.org/lib v1.1.0, directly and through example.org/store, which requires that version.
// There are also v1.0.0, which compiles only with an earlier example.org/base, and v1.2.0, which
// needs one more module.
func Program(t *testing.T) (dir string) {
	modules := map[string]Files{}
	publish := func(name, version, code string, requires ...string) {
		path := "example.org/" + name
		goMod, source := "module "+path+"\n\ngo 1.22\n", "package "+name+"\n"
		for _, r := range requires {
			goMod += "require example.org/" + r + "\n"
			source += fmt.Sprintf("import %q\n", "example.org/"+strings.Fields(r)[0])
		}
		modules[path+"@"+version] = Files{"go.mod": goMod, "code.go": source + code}
	}
	publish("base", "v0.1.0", `const Old = "base v0.1.0"`)
	publish("base", "v0.2.0", `const New = "base v0.2.0"`)
	publish("extra", "v1.0.0", `const With = " with "`)
	publish("lib", "v1.0.0", `const Text = "lib v1.0.0 with " + base.Old`, "base v0.1.0")
	publish("lib", "v1.1.0", `const Text = "lib v1.1.0 with " + base.New`, "base v0.2.0")
	publish("lib", "v1.2.0", `const Text = "lib v1.2.0" + extra.With + base.New`, "base v0.2.0", "extra v1.0.0")
	publish("store", "v1.0.0", `const Text = lib.Text`, "lib v1.1.0")
	Serve(t, modules)
	return Module(t, Files{
		"go.mod":  "module example.org/program\n\ngo 1.22\n\nrequire example.org/store v1.0.0\n",
		"main.go": `package main; import ("example.org/lib"; _ "example.org/store"); func main() { print(lib.Text) }`,
	})
}

// Files are the contents of a module's files, by name. One is go.mod.
type Files map[string]string

// Serve points the go command at an empty module cache, and at a proxy that has modules by path@version.
func Serve(t *testing.T, modules map[string]Files) {
	proxy := t.TempDir()
	for module, files := range modules {
		var archive bytes.Buffer
		z := zip.NewWriter(&archive)
		for name, content := range files {
			w, err := z.Create(module + "/" + name)
			require.NoError(t, err)
			_, err = w.Write([]byte(content))
			require.NoError(t, err)
		}
		require.NoError(t, z.Close())
		path, version, _ := strings.Cut(module, "@")
		for suffix, content := range map[string]string{
			".mod": files["go.mod"], ".zip": archive.String(), ".info": `{"Version":"` + version + `"}`,
		} {
			write(t, filepath.Join(proxy, path, "@v", version+suffix), content)
		}
	}
	for name, value := range map[string]string{
		"GOPROXY": "file:///" + strings.TrimPrefix(filepath.ToSlash(proxy), "/"),
		"GOSUMDB": "off", "GOMODCACHE": t.TempDir(), "GOFLAGS": "-modcacherw", "GOWORK": "",
	} {
		t.Setenv(name, value)
	}
}

// Module writes a main module, runs go mod tidy in it, and returns its directory.
func Module(t *testing.T, files Files) (dir string) {
	dir = t.TempDir()
	for name, content := range files {
		write(t, filepath.Join(dir, name), content)
	}
	tidy := exec.CommandContext(t.Context(), "go", "mod", "tidy")
	tidy.Dir = dir
	out, err := tidy.CombinedOutput()
	require.NoError(t, err, "%s", out)
	old := time.Now().Add(-time.Hour) // Builds do not trust the times of files that have just changed.
	require.NoError(t, filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Chtimes(file, old, old))
	}))
	return dir
}

func write(t *testing.T, file, content string) {
	require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o755))
	require.NoError(t, os.WriteFile(file, []byte(content), 0o644))
}
