package nightly

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/xslices"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

// runNeeded makes at most so many simulated runs, of those that the verdict needs.
func runNeeded(t *testing.T, n *night, most int) {
	series := n.plan(t.Context(), experiment.Sim)
	series.Admits = func(run *planner.Run) bool {
		if run.Priority != planner.Needed {
			return false
		}
		most--
		return most >= 0
	}
	series.Run(t.Context())
}

func TestASettingThatWasNotSimulatedIsUnknown(t *testing.T) {
	testsize.Long(t)
	for runs, want := range map[int]string{1: "unknown", 100: "held"} {
		n := newNight(config(t))
		n.cfg.Settings = []string{"abd", "one-one"}
		runNeeded(t, n, runs)
		s := n.report()
		require.Equal(t, want, s.Word())
		require.Equal(t, want == "unknown", strings.Contains(fmt.Sprint(s.Doubts), "one-one in sim: all runs"), s.Doubts)
		require.Regexp(t, `\d+ situations such as .*for lack of time`, s.Skipped)
		require.Regexp(t, `raise --for to about \d+m`, s.nextLine().Text)
	}
}

func TestHeadlineFaultsComeFirstAndAreRequired(t *testing.T) {
	for named, want := range map[string]string{"": "partition,kill,clock", "all": "partition,kill,clock", "pause": "pause"} {
		cfg := config(t)
		cfg.Worlds, cfg.DockerNemesis, cfg.Overrides.Nemesis = []string{experiment.Docker}, "all", named
		n := newNight(cfg)
		series := n.plan(t.Context(), experiment.Docker)
		first := ""
		series.Admits = func(run *planner.Run) bool {
			first = cmp.Or(first, run.Spec.Nemesis)
			return false
		}
		series.Run(t.Context())
		require.Equal(t, want, first)

		var required []string
		for _, o := range n.ledger.Blocking() {
			required = xslices.AppendNew(required, o.Fault)
		}
		require.ElementsMatch(t, strings.Split(want, ","), required)
	}
}

func TestEachSettingHasARunWithFaultsBeforeAnyHasTwo(t *testing.T) {
	testsize.Long(t)
	settings := []string{"abd", "one-one", "caspaxos"}
	for _, world := range []string{experiment.Sim, experiment.Docker} {
		cfg := config(t)
		cfg.Worlds, cfg.DockerNemesis, cfg.Settings = []string{world}, "all", settings
		series := newNight(cfg).plan(t.Context(), world)

		ctx, cancel := context.WithCancel(t.Context())
		var first []string
		series.Pool = campaign.Pool{Jobs: 1, Window: len(settings)}
		series.Admits = func(run *planner.Run) bool {
			require.NotEmpty(t, run.Spec.Nemesis)
			first = append(first, run.Spec.Setting)
			run.Spec.World = experiment.Sim // No container is needed.
			if len(first) == len(settings) {
				cancel()
			}
			return true
		}
		series.Run(ctx)
		require.ElementsMatch(t, settings, first, world)
	}
}
