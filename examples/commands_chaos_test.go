//go:build chaos

package examples

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	_ "github.com/assay-chaos/assay/harness/docker" // for need.Engine
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/results"
)

// A store in containers has the same commands, but for those that repeat a run to the
// byte, which say so.
func TestEveryCommandOverAStoreInContainers(t *testing.T) {
	t.Parallel()
	need.Engine(t)
	p := build(t, "primarybackup")
	// The store's image is built of its package, which has to be found from there.
	root, err := filepath.Abs("..")
	require.NoError(t, err)
	work := exec.Command("go", "work", "init", root)
	work.Dir = p.dir
	out, err := work.CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, p.call(t, results.ExitHeld, "run -q --world docker --nemesis none --seed 1 --duration 6s"), "HELD  failover")
	held := p.only(t, "none")
	require.Contains(t, p.call(t, results.ExitHeld, "check "+held), ": held")
	require.Contains(t, p.call(t, results.ExitHeld, "compare "+held+" "+held), "linearizable")
	require.Contains(t, p.call(t, results.ExitFailed, "replay "+held), "run the same test again with: primarybackup run --world docker")
	require.Contains(t, p.call(t, results.ExitFailed, "shrink "+held), "there is nothing to shrink")
	require.Contains(t, p.call(t, results.ExitFailed, "run --world sim"), "use --world program")

	table := p.call(t, results.ExitBroken,
		"matrix -q --world docker --nemesis partition --duration 12s --settle 1s --seed 1 --prices=false")
	require.Regexp(t, `linearizable[^:]*: failover under partition: 1 of 1 run`, strings.Join(strings.Fields(table), " "))
	require.Contains(t, p.call(t, results.ExitBroken, "nightly -q --world docker --date 2026-12-17 --budget 60s --recover-within 5s --docker-duration 12s --docker-nemesis partition"), ": broken")
	require.Contains(t, p.serve(t), "failover")
}
