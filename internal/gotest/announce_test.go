package gotest_test

import (
	"bufio"
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/gotest"
	"github.com/assay-chaos/assay/store/sut"
)

// stalling is a store whose runs never end once a regression case exists.
type stalling struct{ *sut.System }

func (s stalling) Open(ctx context.Context, w harness.World, node int) (harness.Client, error) {
	if cases, _ := filepath.Glob("testdata/assay/*/*.json"); cases != nil {
		_, _ = io.Copy(io.Discard, os.Stdin) // The parent keeps it open.
	}
	return s.System.Open(ctx, w, node)
}

func TestViolationIsPrintedAtOnceAndSurvivesAnInterrupt(t *testing.T) {
	testsize.Long(t)
	if setting := os.Getenv(storeIs); setting != "" {
		s := store(t, setting)
		s.Settings[0].System = stalling{s.Settings[0].System.(*sut.System)}
		gotest.Run(t, s, "register", gotest.Nemesis("clock"))
		return
	}
	if runtime.GOOS == "windows" {
		t.Skip("it cannot send an interrupt")
	}

	// With one run, the interrupt arrives during shrinking.
	for _, flag := range []string{"-test.v=false", "-test.v=true", "-test.v=test2json", "-assay.runs=1"} {
		c := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-assay.jobs=1", flag)
		c.Dir = t.TempDir()
		c.Env = append(os.Environ(), storeIs+"=majority-lww")
		_, err := c.StdinPipe()
		require.NoError(t, err)
		stdout, err := c.StdoutPipe()
		require.NoError(t, err)
		require.NoError(t, c.Start())

		var early string
		lines := bufio.NewReader(stdout)
		for !strings.Contains(early, "Saved in") {
			line, err := lines.ReadString('\n')
			require.NoError(t, err, early)
			early += line
		}
		require.Regexp(t, `(?s)found a violation of linearizable with seed 1\n +[A-Z].* 1\. .* 2\. .*Run it again: go test`, early)

		require.NoError(t, c.Process.Signal(os.Interrupt))
		rest, err := io.ReadAll(lines)
		require.NoError(t, err)
		require.ErrorContains(t, c.Wait(), "interrupt")
		saved := regexp.MustCompile(`interrupted; the failing run is saved in (\S+),`).FindSubmatch(rest)
		require.NotNil(t, saved, "%s", rest)
		require.FileExists(t, filepath.Join(c.Dir, string(saved[1])))
	}
}

func TestExpectedViolationIsNotAnnounced(t *testing.T) {
	out, passed := child(t, "TestBreaks", t.TempDir(), "")
	require.True(t, passed, out)
	require.NotContains(t, out, "found a violation")
}
