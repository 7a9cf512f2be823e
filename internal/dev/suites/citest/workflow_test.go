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

	inJobs := argumentsOfJobs(t, "change.yml", "run")
	slices.Sort(inJobs)

	require.ElementsMatch(t, steps, slices.Compact(inJobs))
}

func TestSomeJobRunsEachSkippedNightlyStep(t *testing.T) {
	arguments := argumentsOfJobs(t, "nightly.yml", "nightly")
	require.NotEmpty(t, arguments)

	for _, argument := range arguments {
		if step, skipped := strings.CutPrefix(argument, "--skip="); skipped {
			require.Contains(t, arguments, step)
		}
	}
}

// argumentsOfJobs returns what all jobs of a matrix pass to the script of their tier.
func argumentsOfJobs(t *testing.T, file, job string) []string {
	text, err := os.ReadFile(root + "/.github/workflows/" + file)
	require.NoError(t, err)

	var workflow struct {
		Jobs map[string]struct {
			Strategy struct{ Matrix struct{ Steps []string } }
		}
	}
	require.NoError(t, yaml.Unmarshal(text, &workflow))

	return strings.Fields(strings.Join(workflow.Jobs[job].Strategy.Matrix.Steps, " "))
}
