package program_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// An example with an output comment cannot be skipped, so this test checks the output.
func TestExampleStart(t *testing.T) {
	testsize.Long(t)
	out, err := os.Create(filepath.Join(t.TempDir(), "stdout"))
	require.NoError(t, err)
	defer out.Close()

	stdout := os.Stdout
	os.Stdout = out
	defer func() { os.Stdout = stdout }()
	ExampleStart()

	printed, err := os.ReadFile(out.Name())
	require.NoError(t, err)
	require.Equal(t, "hello <nil>\n", string(printed))
}
