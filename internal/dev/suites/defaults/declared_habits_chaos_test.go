//go:build chaos

package defaults

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/need"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestDeclaredHabitsInRealWorlds(t *testing.T) {
	for world, needs := range map[string]func(testing.TB){experiment.Local: need.LocalFUSE, experiment.Docker: need.EngineFUSE} {
		t.Run(world, func(t *testing.T) {
			needs(t)
			t.Parallel()

			// A busy machine can leave claims unknown, so the test checks what the runs did.
			out := executeUnder(t, cautious(t, world, "none", restartLine), "disk:eio:write:n0@0s-4s")
			require.NotEqual(t, checkers.Broken, out.Verdict, out.Story())
			require.Equal(t, []int{0}, out.Run.Account.Planned[0].Restarted, out.Story())

			h := out.Run.History
			resumed := func(o history.Op) bool { return o.F == history.Write && o.Served() && o.Call > h.Faults[0].End }
			require.True(t, slices.ContainsFunc(h.Ops, resumed), out.Story())

			out = executeUnder(t, cautious(t, world, "none", notSitesLine), crashAtStart)
			require.NotEqual(t, checkers.Broken, out.Verdict, out.Story())
			requireNoLockSites(t, out)
		})
	}
}
