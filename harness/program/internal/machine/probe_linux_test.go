package machine

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/program/internal/build"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// load builds a program as the world does.
func load(t *testing.T, p build.Program) *Executable {
	testsize.Long(t)
	file, _, err := build.Build(t.Context(), p, nil)
	require.NoError(t, err)
	dir, err := build.CacheDir()
	require.NoError(t, err)
	x, err := Load(t.Context(), file, dir)
	require.NoError(t, err)
	return x
}

// Where a machine differs from Linux, a right server is accused, or a wrong one is not.
func TestSameAsLinux(t *testing.T) {
	testsize.Long(t)
	const probe = "./testdata/probe"
	native := filepath.Join(t.TempDir(), "probe")
	out, err := exec.Command("go", "build", "-o", native, probe).CombinedOutput()
	require.NoError(t, err, "%s", out)
	x := load(t, build.Program{Package: probe})
	stamp := regexp.MustCompile(`(?m)^\S+ `)
	for _, name := range []string{
		"files", "access", "times", "directories", "sparse", "devices", "mappings", "remapping", "locks",
		"windows", "fixed", "local",
		"streams", "addresses", "datagrams", "dials", "web", "busy", "texts",
	} {
		t.Run(name, func(t *testing.T) {
			want, err := exec.Command(native, name).CombinedOutput()
			require.NoError(t, err, "%s", want)
			run := func() *Trail {
				c, clock := newCluster(t, 1, 1)
				require.NoError(t, c.Machine(0).Start(x, Program{Args: []string{"probe", name}}))
				clock.run(time.Second)
				require.Equal(t, string(want)+"exited with status 0\n", stamp.ReplaceAllString(string(c.Machine(0).Log()), ""))
				return c.Trail()
			}
			_, parted := run().Parted(run())
			require.False(t, parted, "the same seed")
		})
	}
}
