package defaults

import (
	"bufio"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// childEnv tells a child process what to test.
const childEnv = "ASSAY_DEFAULTS_CHILD"

var violation = regexp.MustCompile(`found a violation of (\S+) with seed`)

// goTest runs a test in a child process, and returns the claim that it broke, or "" if it passed. It does not wait for
// shrinking.
func goTest(t *testing.T, name string, env ...string) (broken, output string) {
	// A flag that changes the test keeps it from saving a regression case. This one has its default value.
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+name+"$", "-assay.start-timeout=5m")
	child.Args = append(child.Args, "-assay.details")
	child.Env = append(os.Environ(), env...)
	child.Stderr = os.Stderr
	pipe, err := child.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, child.Start())
	var text strings.Builder
	for lines := bufio.NewScanner(pipe); lines.Scan(); {
		text.WriteString(lines.Text() + "\n")
		if !strings.Contains(lines.Text(), "Run it again:") { // That line ends the report of a violation.
			continue
		}

		if match := violation.FindStringSubmatch(text.String()); match != nil {
			_ = child.Process.Kill() // it may have ended already
			_ = child.Wait()
			return match[1], text.String()
		}
	}
	require.NoError(t, child.Wait(), text.String())
	return "", text.String()
}
