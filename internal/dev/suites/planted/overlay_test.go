package planted

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
)

// An edit replaces text that occurs once in a file, which is named from the module's root.
type edit struct{ file, from, to string }

// in returns edits of one file, from pairs of old and new text.
func in(file string, pairs ...string) (edits []edit) {
	for i := 0; i < len(pairs); i += 2 {
		edits = append(edits, edit{file, pairs[i], pairs[i+1]})
	}
	return edits
}

// overlay makes the edits, and returns a file for go build -overlay that shows them.
func overlay(t testing.TB, edits []edit) (file string) {
	t.Helper()
	require.NotEmpty(t, edits)
	dir, replace := t.TempDir(), map[string]string{}
	for i, e := range edits {
		path := filepath.Join(root, e.file)
		latest, edited := replace[path]
		if !edited {
			latest = path
		}
		source, err := os.ReadFile(latest)
		require.NoError(t, err)
		require.Equal(t, 1, strings.Count(string(source), e.from), "%s has to have this once; if it has changed, change the bug too:\n%s", e.file, e.from)
		replace[path] = filepath.Join(dir, strconv.Itoa(i)+".go")
		require.NoError(t, os.WriteFile(replace[path], []byte(strings.Replace(string(source), e.from, e.to, 1)), 0o600))
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	require.NoError(t, err)
	file = filepath.Join(dir, "overlay.json")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file
}

// ran is what came of a program.
type ran struct {
	stdout, stderr string
	status         int
	cpu            time.Duration
}

// run runs a program in a directory. Whatever it builds is built with the overlay; "" is none.
func run(t testing.TB, dir, overlay, program string, args ...string) ran {
	t.Helper()
	var stdout, stderr bytes.Buffer
	c := exec.CommandContext(t.Context(), program, args...)
	c.Dir, c.Stdout, c.Stderr = dir, &stdout, &stderr
	c.Env = append(os.Environ(), "CGO_ENABLED=0")    // linking with C takes as long as all the rest
	c.Env = append(c.Env, testsize.Variable+"=full") // a guard may need all of its cases
	if overlay != "" {
		c.Env = append(c.Env, "GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+overlay)
	}
	err := c.Run()
	require.NotNil(t, c.ProcessState, "%v", err)
	return ran{stdout.String(), stderr.String(), c.ProcessState.ExitCode(), c.ProcessState.UserTime() + c.ProcessState.SystemTime()}
}

// build returns the program that a go command, "build" or "test -c", makes of a package in a directory.
func build(t testing.TB, dir, overlay, pkg string, command ...string) string {
	t.Helper()
	program := filepath.Join(dir, "program")
	r := run(t, root, overlay, "go", append(command, "-buildvcs=false", "-ldflags=-s -w", "-o", program, pkg)...)
	require.Zero(t, r.status, "it has to build:\n%s%s", r.stdout, r.stderr)
	return program
}
