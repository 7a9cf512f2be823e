package images

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
)

// packageFiles returns the files and links below prefix in an image of the package kv, and its PATH.
// In the database, @ stands for prefix.
func packageFiles(t *testing.T, prefix, database, version string) (map[string]docker.File, string) {
	require.NoError(t, os.WriteFile(prefix+"/../database", []byte(strings.ReplaceAll(database, "@", prefix)), 0o644))
	image, err := Source{Packages: []string{"kv"}, Version: version}.make(t.Context(), runtime.GOARCH)
	require.NoError(t, err)
	files := map[string]docker.File{}
	for _, f := range image.Files {
		if name, ok := strings.CutPrefix(f.Path, prefix+"/"); ok && !f.Mode.IsDir() {
			files[name] = f
		}
	}
	return files, image.Env["PATH"]
}

const kvDatabase = `installed;kv;kv 1.0;no;;,kv-tools
 @/bin
 @/bin/kv
installed;kv-tools;kv 1.0;no;;,
 @/bin/kv-tool
 @/share/only-1.0
`

func TestWholePackages(t *testing.T) {
	prefix := fakeDebian(t)
	defer func(old *regexp.Regexp) { softwareDir = old }(softwareDir)
	softwareDir = regexp.MustCompile("^" + regexp.QuoteMeta(prefix) + "/(bin|etc)")
	bytecode := func(sourceTime uint32) []byte {
		code, _ := binary.Append(nil, binary.LittleEndian, []uint32{1, 0, sourceTime, 0, 42})
		return code
	}
	for name, data := range map[string][]byte{
		"bin/other": nil, "bin/by-hand": nil, "etc/generated": nil, "etc/private": nil, "var/data": nil,
		"usr/share/doc/README": nil, "m.py": nil,
		"__pycache__/m.cpython-311.pyc": bytecode(100), "__pycache__/m.cpython-39.pyc": bytecode(99),
	} {
		name = filepath.Join(prefix, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
		require.NoError(t, os.WriteFile(name, data, 0o644))
		require.NoError(t, os.Chtimes(name, time.Time{}, time.Unix(100, 0)))
	}
	for name, mode := range map[string]os.FileMode{"/etc": 0o755, "/etc/generated": 0o644, "/etc/private": 0o640} {
		require.NoError(t, os.Chmod(prefix+name, mode))
	}
	for link, target := range map[string]string{"/bin/db": "../choice", "/choice": "bin/kv", "/bin/editor": "other"} {
		require.NoError(t, os.Symlink(target, prefix+link))
	}
	files, path := packageFiles(t, prefix, kvDatabase+" @/etc\n @/var\n @/m.py\n @/usr/share/doc/README\n @/deleted\n"+
		"installed;other;other 1;no;;,\n @/bin\n @/bin/other\n", "")

	var names []string
	for name := range files {
		names = append(names, name)
	}
	require.ElementsMatch(t, names, []string{
		"bin/kv", "bin/kv-tool", "share/only-1.0", "bin/db", "choice", "etc/generated",
		"m.py", "__pycache__/m.cpython-311.pyc",
	})
	require.Equal(t, bytecode(0), files["__pycache__/m.cpython-311.pyc"].Data)
	require.Equal(t, prefix+"/bin", filepath.SplitList(path)[0])
}

func TestVersionAppliesToPackagesOfTheSameSource(t *testing.T) {
	files, _ := packageFiles(t, fakeDebian(t), kvDatabase, "2")
	text, err := os.ReadFile(files["bin/kv-tool"].Source)
	require.NoError(t, err)
	require.Contains(t, string(text), "2.1")
	require.Contains(t, files, "share/only-2.1")
	require.NotContains(t, files, "share/only-1.0")
}
