package gotest

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/store/sut"
)

func TestGoDoesNotCacheATestOfServers(t *testing.T) {
	const variable = "ASSAY_TEST_CACHED_WORLD"
	if world := os.Getenv(variable); world != "" {
		given.world = world
		k, _ := begin(t, sut.Subject(), "register", nil)
		k.progress.stop()
		return
	}
	testsize.Long(t)
	args := append([]string{"test", "-run", t.Name(), "."}, sources.Running().Flags()...)
	for world, cached := range map[string]bool{"sim": true, "program": false, "local": false} {
		t.Setenv(variable, world)
		require.NoError(t, exec.Command("go", args...).Run())
		second, err := exec.Command("go", args...).CombinedOutput()
		require.NoError(t, err, "%s", second)
		require.Equal(t, cached, strings.Contains(string(second), "(cached)"), "%s", second)
	}
}
