// Package child runs a default test in a child process, so that its parent can expect it to fail.
package child

import (
	"bufio"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Env is the environment variable that selects what a child process tests.
const Env = "ASSAY_DEFAULTS_CHILD"

var violation = regexp.MustCompile(`found a violation of (\S+) with seed`)

// Test runs a test of this binary, and returns the claim that it broke, or "" if it passed. It does not wait for
// shrinking.
func Test(t *testing.T, name string, env ...string) (broken, output string) {
	return TestWithFlags(t, name, nil, env...)
}

// TestWithFlags is [Test] with further flags of the test binary.
func TestWithFlags(t *testing.T, name string, flags []string, env ...string) (broken, output string) {
	// A flag that changes the test keeps it from saving a regression case. This one has its default value.
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+name+"$", "-assay.start-timeout=5m")
	cmd.Args = append(cmd.Args, "-assay.details")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stderr = os.Stderr

	pipe, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())

	var text strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		text.WriteString(lines.Text() + "\n")
		if !strings.Contains(lines.Text(), "Run it again:") { // That line ends the report of a violation.
			continue
		}

		if match := violation.FindStringSubmatch(text.String()); match != nil {
			_ = cmd.Process.Kill() // it may have ended already
			_ = cmd.Wait()
			return match[1], text.String()
		}
	}

	require.NoError(t, cmd.Wait(), text.String())
	return "", text.String()
}

// Bugs returns the names in the table of a store's README. A child selects one with the environment variable BUG.
func Bugs(t *testing.T, readme string, count int) (names []string) {
	text, err := os.ReadFile(readme)
	require.NoError(t, err)

	for _, row := range regexp.MustCompile(`(?m)^\| (\w+-[\w-]+) \|`).FindAllSubmatch(text, -1) {
		names = append(names, string(row[1]))
	}
	require.Len(t, names, count)
	return names
}
