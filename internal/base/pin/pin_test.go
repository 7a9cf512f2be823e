package pin

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/modproxy"
)

func TestVersions(t *testing.T) {
	b := Build{Dir: modproxy.Program(t), Args: []string{"."}}
	_, err := b.command().Output(t.Context(), "mod", "vendor")
	require.NoError(t, err)
	files := func() (all []string) {
		for _, name := range []string{"go.mod", "go.sum"} {
			content, err := os.ReadFile(filepath.Join(b.Dir, name))
			require.NoError(t, err)
			all = append(all, string(content))
		}
		return all
	}
	before := files()
	for version, want := range map[string]string{
		"v1.0.0": "lib v1.0.0 with base v0.1.0",
		"v1.1.0": "lib v1.1.0 with base v0.2.0",
		"v1.2.0": "lib v1.2.0 with base v0.2.0",
	} {
		pinned, err := Versions(t.Context(), b, []string{"example.org/lib@" + version}, t.TempDir())
		require.NoError(t, err)
		cmd := exec.CommandContext(t.Context(), "go", slices.Concat([]string{"run"}, pinned.Flags(), b.Args)...)
		cmd.Dir = b.Dir
		out, err := cmd.CombinedOutput()
		require.Equal(t, want, string(out))
		require.NoError(t, err)
	}
	require.Equal(t, before, files())
}

func TestInvalidVersions(t *testing.T) {
	b := Build{Dir: modproxy.Program(t), Args: []string{"."}}
	pin := func(versions string) error {
		_, err := Versions(t.Context(), b, strings.Fields(versions), t.TempDir())
		return err
	}
	for versions, want := range map[string]string{
		"example.org/lib":                               "not an exact version",
		"example.org/lib@latest":                        "not an exact version",
		"example.org/lib@v1.0":                          "not an exact version",
		"example.org/lib@v2.0.0":                        "should be v0 or v1",
		"example.org/lib@v1.9.0":                        "v1.9.0.info",
		"example.org/extra@v1.0.0":                      "go.mod does not require that module",
		"example.org/lib@v1.0.0 example.org/lib@v1.2.0": "two versions of example.org/lib",
	} {
		require.ErrorContains(t, pin(versions), want, versions)
	}
	_, err := b.command().Output(t.Context(), "work", "init", ".")
	require.NoError(t, err)
	require.ErrorContains(t, pin("example.org/lib@v1.0.0"), "set GOWORK=off")
	b.Dir = t.TempDir()
	require.ErrorContains(t, pin("example.org/lib@v1.0.0"), "outside a Go module")
}

// An accepted version cannot be mistaken for a flag or a query by the go command.
func FuzzParse(f *testing.F) {
	f.Add("example.org/lib@v1.2.3")
	f.Add("example.org/lib@v2.0.0+incompatible")
	f.Add("-x.org/lib@v1.2.3")
	f.Fuzz(func(t *testing.T, text string) {
		if all, err := parse([]string{text}); err == nil {
			require.Equal(t, text, all[0].String())
			require.Regexp(t, `^[^-\s@][^\s@]*@v\d+\.\d+\.\d+[\w.+-]*$`, text)
		}
	})
}
