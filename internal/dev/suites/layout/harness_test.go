package layout

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFilesOfHarnessBelongToAGroup(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(root, "harness", "*.go"))
	require.NoError(t, err)
	require.NotEmpty(t, files)

	for _, file := range files {
		assert.Regexp(t, `^(doc|system|test|fault|world|result|run)[._]`, filepath.Base(file), "see harness/doc.go")
	}
}

func TestTestsOfHarnessRecompileOnlyTheSimulator(t *testing.T) {
	// Only a package that is compiled for a test has ForTest set.
	recompiled := linkedBy(t, "{{if .ForTest}}{{.Name}}{{end}}", "-test", "./harness")

	// The package's example needs a world.
	allowed := append(linkedBy(t, "{{.Name}}", "./harness/sim"), "harness_test")
	require.Subset(t, allowed, recompiled, "move the test to internal/dev/suites/runner")
}
