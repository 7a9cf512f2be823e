package property

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestSameCasesEveryTime(t *testing.T) {
	cases := func() (drawn []uint64) {
		Check(t, func(t *rapid.T) { drawn = append(drawn, rapid.Uint64().Draw(t, "n")) })
		return drawn
	}
	first := cases()
	require.NotEmpty(t, first)
	require.Equal(t, first, cases())
}

func TestNoUnseededProperty(t *testing.T) {
	tests := 0
	err := filepath.WalkDir("../../../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		tests++
		source, err := os.ReadFile(path)
		if strings.Contains(string(source), "rapid."+"Check(") {
			t.Errorf("%s: call property.Check, which fixes the seed", path)
		}
		return err
	})
	require.NoError(t, err)
	require.Greater(t, tests, 100, "the repository was not found")
}
