package need

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// recorder notes how a test would have ended.
type recorder struct {
	testing.TB
	end string
}

func (r *recorder) Skipf(format string, args ...any) { r.end = "skip: " + fmt.Sprintf(format, args...) }
func (r *recorder) Fatalf(format string, args ...any) {
	r.end = "fail: " + fmt.Sprintf(format, args...)
}

func TestOnlyOurVariableForbidsSkipping(t *testing.T) {
	t.Setenv("CI", "true")
	t.Setenv(skippedVariable, "")
	self, err := os.Executable()
	require.NoError(t, err)
	for strict, want := range map[string]string{"": "skip", "1": "fail"} {
		t.Setenv(Variable, strict)
		r := &recorder{TB: t}
		require.Equal(t, self, Program(r, "assay-absent", self))
		require.Empty(t, r.end)
		Program(r, "assay-absent")
		require.Regexp(t, "^"+want+": needs assay-absent.*not found", r.end)
	}
}

func TestHiddenProgramIsRecorded(t *testing.T) {
	list := filepath.Join(t.TempDir(), "skipped")
	t.Setenv(Variable, "1")
	t.Setenv(skippedVariable, list)
	t.Run("subtest", func(t *testing.T) { Program(t, "/assay-absent/*/server") })

	recorded, err := os.ReadFile(list)
	require.NoError(t, err)
	require.Equal(t, t.Name()+"\t"+packageDir+"\n", string(recorded))
}
