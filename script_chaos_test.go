//go:build chaos

package assay_test

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/api/types/filters"
	"github.com/docker/docker/client"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// The child process counts the containers itself, because the reaper would remove them once it has exited.
func TestFailedScriptRemovesItsContainers(t *testing.T) {
	testsize.Long(t)
	need.Engine(t)
	if how := os.Getenv(scriptCaseVariable); how != "" {
		failInContainers(t, how)
		return
	}
	for how, want := range map[string]string{"panic": "the script panicked", "require": "an assertion of the script"} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			child := exec.CommandContext(t.Context(), os.Args[0],
				"-test.run=^TestFailedScriptRemovesItsContainers$", "-assay.duration=2s")
			child.Env = append(os.Environ(), scriptCaseVariable+"="+how)
			out, err := child.CombinedOutput()
			require.Error(t, err)
			require.Contains(t, string(out), want)
			require.Regexp(t, `containers: [1-9]\d* during the script, 0 afterwards`, string(out))
		})
	}
}

func failInContainers(t *testing.T, how string) {
	engine, err := client.NewClientWithOpts(client.FromEnv, client.WithAPIVersionNegotiation())
	require.NoError(t, err)
	defer engine.Close()
	store, name := overpromised(t, "abd"), fmt.Sprint("script", os.Getpid(), "x")
	store.Settings[0].Name = name
	count := func() int {
		named := container.ListOptions{All: true, Filters: filters.NewArgs(filters.Arg("name", name))}
		list, err := engine.ContainerList(t.Context(), named)
		require.NoError(t, err)
		return len(list)
	}
	during := 0
	defer func() { t.Logf("containers: %d during the script, %d afterwards", during, count()) }()
	assay.Script(t, store, func(c *assay.Cluster) {
		c.Pause(1)
		c.Isolate(2)
		during = count()
		if how == "panic" {
			panic("oops")
		}
		put(t, c)
	}, assay.Worlds("docker"))
}
