package hunt

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	_ "github.com/assay-chaos/assay/harness/local"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// localHunter returns a hunt in the local world whose runs the simulator executes. If before is not nil, it is
// called first, and its error fails the run.
func localHunter(t *testing.T, setting string, before func(context.Context, *experiment.Spec) error) *hunter {
	c := Usual(sut.Subject(), experiment.Local)
	c.Base.Setting, c.Base.Workload, c.Seeds, c.Out = setting, "register", 4, t.TempDir()
	return simulating(hunterOf(t, c), before)
}

func simulating(h *hunter, before func(context.Context, *experiment.Spec) error) *hunter {
	h.executeRun = func(r *experiment.Run, ctx context.Context, o experiment.Options) (*trial.Outcome, error) {
		s := r.Spec()
		if s.World = experiment.Sim; before != nil {
			if err := before(ctx, &s); err != nil {
				return nil, err
			}
		}
		if o.Dir != nil {
			o.Dir.NoSync = true
		}
		out, err := experiment.Execute(ctx, s, o)
		if out != nil {
			out.Run.Account.Leadership = &harness.Leadership{
				Polled: true, Checks: 9, Changes: 2, Targeted: 1, Failover: time.Second,
			}
		}
		return out, err
	}
	return h
}

func hunted(t *testing.T, h *hunter) (r *Report, saved []string) {
	r, err := h.hunt(t.Context())
	require.NoError(t, err)
	entries, err := os.ReadDir(h.Out)
	require.NoError(t, err)
	for _, e := range entries {
		saved = append(saved, filepath.Join(h.Out, e.Name()))
	}
	return r, saved
}

func TestRealHuntHoldsAfterItsHeadlineFaults(t *testing.T) {
	r, saved := hunted(t, localHunter(t, "abd", nil))
	require.Empty(t, r.Doubts())
	require.Empty(t, saved)
	require.Subset(t, slices.Collect(maps.Keys(r.Total().Faults)), planner.HeadlineFaults)
	require.Contains(t, r.Text(1000), "Optional scenarios without a counted run: combined")
	require.Contains(t, r.Text(1000), "8 leader changes; 4 faults were aimed at the leader.")
	require.Equal(t, time.Second, r.Total().Timings.Failover)

	r.Blocks[0].Leaders = Leaders{Runs: 2, Targeted: 4}
	require.Contains(t, r.Text(1000), "the leader never changed under 4 faults")
	r.Blocks[0].Episodes = fewestEpisodes - 1
	require.Contains(t, r.Doubts()[0], "4 verified faults")
}

func TestRealHuntKeepsTheFailingRun(t *testing.T) {
	runs := 0
	h := localHunter(t, "abd", func(_ context.Context, s *experiment.Spec) error {
		runs++
		if runs > 1 {
			s.Setting, s.Claims = "majority-lww", []checkers.Claim{checkers.Linearizable}
			s.Nemesis, s.Schedule = "clock:jump", nil
		}
		return nil
	})
	h.Jobs = 1
	r, saved := hunted(t, h)
	require.Equal(t, 2, r.Total().Runs)
	require.Equal(t, results.ExitBroken, r.ExitStatus())
	require.Equal(t, []string{r.Violations()[0].Path}, saved)
	stored, err := results.Peek(saved[0])
	require.NoError(t, err)
	require.Equal(t, r.Violations()[0].Outcome().Hash, stored.Verdicts.HistoryHash)
}

func TestRunThatTheDeadlineStopsIsNotCounted(t *testing.T) {
	testsize.Long(t)
	for completed, want := range map[int]int{1: results.ExitUnknown, 4: results.ExitHeld} {
		synctest.Test(t, func(t *testing.T) {
			runs := 0
			h := localHunter(t, "abd", func(ctx context.Context, _ *experiment.Spec) error {
				runs++
				if runs > completed {
					<-ctx.Done()
				}
				return ctx.Err()
			})
			h.Seeds, h.report.Seeds, h.For, h.Jobs = 0, 0, time.Hour, 1
			r, saved := hunted(t, h)
			require.Equal(t, want, r.ExitStatus())
			require.Equal(t, completed, r.Total().Runs)
			require.Contains(t, r.Notes[0], "is not counted")
			require.Empty(t, saved)
		})
	}
}

func TestRealHuntContinuesWithoutUnavailableFaults(t *testing.T) {
	for faults, want := range map[string]int{"": results.ExitHeld, "power,kill,partition,pause": results.ExitFailed} {
		c := Usual(sut.Subject(), experiment.Local)
		c.Base.Setting, c.Base.Workload, c.Base.Nemesis = "abd", "register", faults
		c.Seeds, c.Jobs, c.Out = 5, 1, t.TempDir()

		r, _ := hunted(t, simulating(hunterOf(t, c), func(_ context.Context, s *experiment.Spec) error {
			if strings.Contains(s.Nemesis, "power") {
				return node.ErrNoFaultyDisks
			}
			return nil
		}))
		require.Equal(t, want, r.ExitStatus(), r.Text(100))
	}
}

func TestRandomFaultsInRealTimeAreSurvivable(t *testing.T) {
	h := localHunter(t, "abd", nil)
	var names []string
	for number := range 120 {
		run := h.planned(t, number)
		names = append(names, run.Entry.Name)
		if (run.Entry.Random || run.Entry.Composed) && run.Spec.Nemesis != "" {
			require.Contains(t, run.Spec.Nemesis, "survivable")
		}
	}
	require.Subset(t, names, []string{"random", "combined", "power-outages"})
}

func TestAFaultOnOneNodeIsNoTotalOutage(t *testing.T) {
	testsize.Long(t)
	for faults, want := range map[string]bool{"kill:n1": false, "kill": true, "kill:all@1x": true} {
		c := Usual(sut.Subject(), experiment.Local)
		c.Base.Setting, c.Base.Nemesis = "abd", faults
		require.Equal(t, want, slices.Contains(hunterOf(t, c).report.opening(), "total-outage"), faults)
	}
}

func TestViolationInAStoppedRunCounts(t *testing.T) {
	testsize.Long(t)
	for _, claim := range []checkers.Claim{checkers.NoCrash, checkers.NoLostWrites} {
		synctest.Test(t, func(t *testing.T) {
			h := localHunter(t, "abd", nil)
			h.Seeds, h.report.Seeds, h.For = 0, 0, time.Hour
			var found []string
			h.Found = func(f *Failure) { found = append(found, f.Path) }
			execute := h.executeRun
			h.executeRun = func(r *experiment.Run, ctx context.Context, o experiment.Options) (*trial.Outcome, error) {
				out, err := execute(r, ctx, o)
				out.Results = []checkers.Result{{Claim: claim, Verdict: checkers.Broken}}
				<-ctx.Done()
				return out, errors.Join(err, ctx.Err())
			}
			r, saved := hunted(t, h)
			require.Equal(t, results.ExitBroken, r.ExitStatus())
			require.Len(t, saved, 1)
			require.Equal(t, saved, found)
		})
	}
}

func TestUndecidedFaultIsTriedAgain(t *testing.T) {
	testsize.Long(t)
	for undecided, want := range map[int]string{1: "held", 100: "unknown"} {
		c := Usual(sut.Subject(), experiment.Local)
		c.Base.Setting, c.Base.Workload, c.Base.Nemesis = "abd", "register", "partition,pause:sigstop"
		c.Seeds, c.Jobs, c.Out = 9, 1, t.TempDir()

		tries := 0
		r, _ := hunted(t, simulating(hunterOf(t, c), func(_ context.Context, s *experiment.Spec) error {
			if strings.Contains(s.Nemesis, "pause") {
				tries++
				if tries <= undecided {
					s.MaxOps = 3
				}
			}
			return nil
		}))
		require.Greater(t, tries, 1)
		require.Equal(t, want, r.Word(), r.Text(120))
		require.Equal(t, want == "unknown", strings.Contains(strings.Join(r.Doubts(), " "), "under pause"))
	}
}
