package examples

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/results"
)

// program is the built command of an example, and a directory to call it in.
type program struct{ path, dir string }

func build(t *testing.T, example string) program {
	t.Helper()
	testsize.Long(t)
	p := program{filepath.Join(t.TempDir(), example), t.TempDir()}
	out, err := exec.Command("go", "build", "-o", p.path, "./"+example).CombinedOutput()
	require.NoError(t, err, "%s", out)
	return p
}

// call runs a command and returns what it printed; its status must be as expected.
func (p program) call(t *testing.T, status int, args string, verbatim ...string) string {
	t.Helper()
	var out, errs bytes.Buffer
	c := exec.CommandContext(t.Context(), p.path, append(strings.Fields(args), verbatim...)...)
	c.Dir, c.Stdout, c.Stderr = p.dir, &out, &errs
	if err := c.Run(); err != nil {
		require.ErrorAs(t, err, new(*exec.ExitError))
	}
	require.Equal(t, status, c.ProcessState.ExitCode(), "%s\n%s%s", args, out.String(), errs.String())
	return out.String() + errs.String()
}

// only is the path of the one run directory whose name has a part.
func (p program) only(t *testing.T, part string) string {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(p.dir, "results", "runs", "*"+part+"*"))
	require.NoError(t, err)
	require.Len(t, found, 1)
	return found[0]
}

// serve calls serve and looks at the list of runs.
func (p program) serve(t *testing.T) string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	c := exec.CommandContext(ctx, p.path, "serve", "--listen", "127.0.0.1:0")
	c.Dir = p.dir
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	out, err := c.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, c.Start())
	line, err := bufio.NewReader(out).ReadString('\n')
	require.NoError(t, err)
	url, _, _ := strings.Cut(line, " ")
	resp, err := http.Get(url)
	require.NoError(t, err)
	defer resp.Body.Close()
	page, err := io.ReadAll(resp.Body)
	require.NoError(t, err)
	cancel()
	if err := c.Wait(); err != nil {
		require.True(t, errors.Is(err, context.Canceled), err)
	}
	return string(page)
}

// A store in the simulator has every command, and its own words in each.
func TestEveryCommandOverASimulatedStore(t *testing.T) {
	p := build(t, "simulated")
	help := p.call(t, results.ExitHeld, "run --help")
	require.Contains(t, help, "failover")
	require.NotContains(t, help, "abd", "nothing of the reference store")

	story := p.call(t, results.ExitBroken, "run -q --nemesis partition --seed 1 --duration 5s")
	require.Contains(t, story, "BROKEN  failover under partition (sim, seed 1)")
	require.Contains(t, story, "Run it again:   simulated run --world sim --setting failover --seed 1 --nemesis partition --duration 5s")
	require.Contains(t, p.call(t, results.ExitHeld, "run -q --nemesis pause --seed 1 --duration 5s"), "HELD  failover under pause")
	require.Contains(t, p.call(t, results.ExitFailed, "run --setting abd"), `unknown setting "abd"; available: failover`)
	require.Contains(t, p.call(t, results.ExitFailed, "run --nemesis clock"), "the fault clock does not apply")
	require.Contains(t, p.call(t, results.ExitFailed, "run --r 1"), "no configurable N, R and W")
	require.Contains(t, p.call(t, results.ExitFailed, "run --world docker"), "use --world sim")

	broken, held := p.only(t, "partition"), p.only(t, "pause")
	require.Contains(t, p.call(t, results.ExitBroken, "replay -q "+broken), "the same history")
	require.Contains(t, p.call(t, results.ExitHeld, "replay -q "+held), "the same history")
	small := p.call(t, results.ExitBroken, "shrink -q "+broken)
	require.Contains(t, small, "Why linearizable is broken")
	require.Contains(t, p.call(t, results.ExitBroken, "check "+broken), ": broken")
	require.Contains(t, p.call(t, results.ExitHeld, "check "+held), ": held")
	require.Contains(t, p.call(t, results.ExitHeld, "compare "+broken+" "+held), "linearizable")
	p.call(t, results.ExitHeld, "convert "+broken+" history.jsonl")
	require.FileExists(t, filepath.Join(p.dir, "history.jsonl"))

	table := p.call(t, results.ExitBroken, "matrix -q --runs 3 --nodes 3")
	require.Contains(t, table, "linearizable, no-stale-read: failover under partition, power, pause, all: ")
	require.Regexp(t, `linearizable: ✗! under partition, power, pause \(failover\)`, table, "without clocks, which do not apply")
	night := p.call(t, results.ExitBroken, "nightly -q --budget 10s --date 2026-12-17")
	require.Regexp(t, `Nightly run of \S+ on 2026-12-17: broken`, night)
	require.Contains(t, p.serve(t), "failover")
}
