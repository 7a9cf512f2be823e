package planted

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// guard is a test that has to notice a bug.
type guard struct {
	pkg, test string   // the package from the module's root, and the name of the function
	says      string   // part of its failure, which tells it from others
	flags     []string // of the package's tests
}

func (g guard) String() string { return fmt.Sprintf("`%s` of `%s`", g.test, g.pkg) }

// requireExists fails if the test was renamed or moved.
func (g guard) requireExists(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(root, g.pkg, "*_test.go"))
	require.NoError(t, err)
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		if bytes.Contains(source, []byte("\nfunc "+g.test+"(")) {
			return
		}
	}
	t.Fatalf("package %s has no test %s", g.pkg, g.test)
}

func (g guard) catch(t *testing.T, overlay string) finding {
	require.NotEmpty(t, g.says, "say with which words the test has to fail")
	only := "^" + g.test + "$"
	program := build(t, t.TempDir(), overlay, "./"+g.pkg, "test", "-c", "-vet=off")
	// Not only until the first subtest fails: their order may be that of a map.
	r := run(t, filepath.Join(root, g.pkg), overlay, program, append([]string{"-test.run", only}, g.flags...)...)
	out := r.stdout + r.stderr
	require.NotZero(t, r.status, "not noticed:\n%s", out)
	require.Equal(t, 1, r.status, "a crash does not count:\n%s", out)
	require.Contains(t, out, "--- FAIL: "+g.test+" ")
	require.Contains(t, out, g.says, "it failed for another reason")

	// The go command remembers a test that has passed, unless it has flags of its own.
	clean := run(t, root, "", "go", append([]string{"test", "-vet=off", "-run", only, "./" + g.pkg}, g.flags...)...)
	require.Zero(t, clean.status, "it fails without the bug too:\n%s%s", clean.stdout, clean.stderr)
	return finding{cpu: r.cpu}
}
