//go:build linux

package citest

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// The workflow divides .ci/run among parallel jobs, so it would silently omit a new step.
func TestSomeJobRunsEveryStep(t *testing.T) {
	script, err := os.ReadFile(root + "/.ci/run")
	require.NoError(t, err)
	var steps []string
	for _, m := range regexp.MustCompile(`(?m)^step (\S+)`).FindAllStringSubmatch(string(script), -1) {
		steps = append(steps, m[1])
	}
	require.NotEmpty(t, steps)

	text, err := os.ReadFile(root + "/.github/workflows/change.yml")
	require.NoError(t, err)
	var workflow struct {
		Jobs map[string]struct {
			Strategy struct{ Matrix struct{ Steps []string } }
		}
	}
	require.NoError(t, yaml.Unmarshal(text, &workflow))
	inJobs := strings.Fields(strings.Join(workflow.Jobs["run"].Strategy.Matrix.Steps, " "))
	slices.Sort(inJobs)

	require.ElementsMatch(t, steps, slices.Compact(inJobs))
}
