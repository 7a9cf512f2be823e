//go:build linux

// Package citest tests the scripts in .ci: how they decide that a tier has passed, and which tests they run.
package citest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/need"
)

const tier = `#!/usr/bin/env bash
. "$(dirname "$0")/step.sh"
count() { echo ran >>"$ASSAY_CI_DIR/count"; }
halfway() { test -f "$ASSAY_CI_DIR/fixed"; true; }
step first count
step halfway halfway
step last true
[[ -z ${EMPTY:-} ]] || step empty echo 'ok [no tests to run]'
end
`

func TestTierContinuesAndResumes(t *testing.T) {
	need.Program(t, "bash")
	need.Program(t, "git")
	repo, state := t.TempDir(), t.TempDir()
	library, err := os.ReadFile(root + "/.ci/step.sh")
	require.NoError(t, err)
	write := func(path, text string) { require.NoError(t, os.WriteFile(path, []byte(text), 0o755)) }
	require.NoError(t, os.Mkdir(filepath.Join(repo, ".ci"), 0o755))
	write(filepath.Join(repo, ".ci", "step.sh"), string(library))
	write(filepath.Join(repo, ".ci", "tier"), tier)
	run := func(status int, command string) string {
		t.Helper()
		c := exec.CommandContext(t.Context(), "bash", "-c", command)
		c.Dir, c.Env = repo, append(os.Environ(), "ASSAY_CI_DIR="+state, "GIT_CONFIG_GLOBAL=/dev/null")
		out, _ := c.CombinedOutput()
		require.Equal(t, status, c.ProcessState.ExitCode(), "%s\n%s", command, out)
		return string(out)
	}
	run(0, "git init -q && git add . && git -c user.name=test -c user.email=test@example.org commit -qm first")

	require.Regexp(t, `first +\d+ s  passed\nhalfway +\d+ s  FAILED.*\nlast +\d+ s  passed\nsteps: 2 passed, 1 failed\n$`, run(1, ".ci/tier"))
	write(filepath.Join(state, "fixed"), "")
	require.Regexp(t, `first +\d+ s  passed earlier\nhalfway +\d+ s  passed\n`, run(0, ".ci/tier --resume"))
	require.Equal(t, "ran\n", run(0, `cat "$ASSAY_CI_DIR/count"`))

	write(filepath.Join(repo, "edit"), "a change")
	require.NotContains(t, run(0, ".ci/tier --resume"), "earlier", "results are of other sources")
	require.Contains(t, run(1, "EMPTY=1 .ci/tier empty"), "did not test what it is for")
	require.Contains(t, run(2, ".ci/tier frist"), "there is no step frist")

	require.Regexp(t, `first +\d+ s  passed\nlast +\d+ s  passed\nsteps: 2 passed`, run(0, ".ci/tier --skip=halfway"))
	require.Contains(t, run(2, ".ci/tier --skip=frist"), "there is no step frist")
	require.Contains(t, run(2, ".ci/tier --skip=first first"), "nothing was tested")
}
