package build

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/modproxy"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// The dependency is in the module cache, and its failpoint is in a file that is not built for wasip1 by itself.
func TestFailpointsOfADependency(t *testing.T) {
	testsize.Long(t)
	const code = "func F() {\n// gofail: var inTheDependency struct{}\n}"
	p := programOf(t, map[string]modproxy.Files{"example.org/disk@v1.0.0": {
		"disk.go":      goFile("", "disk", "func G() { F() }"),
		"disk_unix.go": goFile("unix", "disk", code),
		"generate.go":  goFile("ignore", "main", code),
	}}, modproxy.Files{"main.go": goFile("", "main", "import \"example.org/disk\"\nfunc main() { disk.G() }")})
	require.Contains(t, buildAgain(t, p), "inTheDependency")
}
