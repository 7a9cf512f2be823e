package machine

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tetratelabs/wazero"
)

// wazero caches machine code under the version that it finds in the build information. If a test had none, it would
// share no code with a command, and could load code that another version compiled.
func TestMachineCodeIsSharedWithCommands(t *testing.T) {
	version, err := exec.Command("go", "list", "-m", "-f", "{{.Version}}", "github.com/tetratelabs/wazero").Output()
	require.NoError(t, err)
	dir := t.TempDir()
	_, err = wazero.NewCompilationCacheWithDir(dir)
	require.NoError(t, err)
	created, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, created, 1)
	require.Contains(t, created[0].Name(), "wazero-"+strings.TrimSpace(string(version))+"-")
}
