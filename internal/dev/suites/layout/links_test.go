package layout

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// linkedBy formats each package that a build for Linux links, and returns the distinct results.
func linkedBy(t *testing.T, format string, args ...string) []string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.Command("go", append([]string{"list", "-deps", "-f", format}, args...)...)
	cmd.Dir, cmd.Env, cmd.Stderr = root, append(os.Environ(), "GOOS=linux"), &stderr
	out, err := cmd.Output()
	require.NoError(t, err, stderr.String())
	all := slices.Compact(slices.Sorted(strings.FieldsSeq(string(out))))
	require.NotEmpty(t, all)
	return all
}

func TestSimulatedExampleLinksFewModules(t *testing.T) {
	modules := linkedBy(t, "{{with .Module}}{{if not .Main}}{{.Path}}{{end}}{{end}}", "-test", "./examples/simulated")
	require.LessOrEqual(t, len(modules), 15, "third-party modules: %v", modules)
}

func TestWorldsAreLinkedOnlyByImport(t *testing.T) {
	for pkg, absent := range map[string][]string{
		".":                 {"program", "docker", "internal/agent", "local"},
		"./harness/program": {"sim", "docker", "internal/agent", "local"},
		"./harness/docker":  {"sim", "program", "local"},
		"./harness/local":   {"sim", "program", "docker"},
	} {
		packages := linkedBy(t, "{{.ImportPath}}", pkg)
		for _, world := range absent {
			require.False(t, slices.Contains(packages, module+"/harness/"+world), "%s links harness/%s", pkg, world)
		}
	}
}

func TestLocalWorldLinksNoEngineClient(t *testing.T) {
	for _, pkg := range linkedBy(t, "{{.ImportPath}}", "./harness/local") {
		require.NotRegexp(t, "docker/docker|moby/moby|containerd|testcontainers", pkg)
	}
}

// One import of store/sut would add Docker and Pebble to each of these test binaries.
func TestSimulatedStoreLinksNeitherDockerNorTheEngine(t *testing.T) {
	simulating := []string{
		"./internal/simstore", "./nemesis", "./store/theory", "./results/internal/pictures", "./results/serve",
		"./internal/dev/suites/anomalies", "./internal/dev/suites/watched",
	}
	for _, pkg := range linkedBy(t, "{{.ImportPath}}", append([]string{"-test"}, simulating...)...) {
		require.NotRegexp(t, "harness/docker$|moby/moby|testcontainers|store/engine|cockroachdb/pebble", pkg,
			"linked by the tests of one of %v", simulating)
	}
}
