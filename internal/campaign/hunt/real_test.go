package hunt

import (
	"context"
	"errors"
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
	h := hunterOf(t, c)
	h.real().executeRun = func(r *experiment.Run, ctx context.Context, o experiment.Options) (*trial.Outcome, error) {
		s := r.Spec()
		if s.World = experiment.Sim; before != nil {
			if err := before(ctx, &s); err != nil {
				return nil, err
			}
		}
		o.Dir.NoSync = true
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

func TestRealHuntHoldsAfterItsRequiredScenarios(t *testing.T) {
	r, saved := hunted(t, localHunter(t, "abd", nil))
	require.Empty(t, r.Doubts())
	require.Empty(t, saved)
	require.Equal(t, []string{"total-outage", "isolated-leader", "stopped-leader"}, r.required(), "it has no leader")
	require.Contains(t, r.Text(1000), "Optional scenarios without a counted run: lagging-replicas")
	require.Contains(t, r.Text(1000), "8 leader changes; 4 faults were aimed at the leader.")
	require.Equal(t, time.Second, r.Total().Timings.Failover)

	r.Blocks[0].Leaders = Leaders{Runs: 2, Targeted: 4}
	require.Contains(t, r.Text(1000), "the leader never changed under 4 faults")
	delete(r.Blocks[0].Scenarios, "total-outage")
	require.Equal(t, []string{"1 scenario had no run (total-outage): use at least 9 runs"}, r.Doubts())
	r.Blocks[0].Episodes = fewestEpisodes - 1
	require.Contains(t, r.Doubts()[0], "4 verified faults")
}

func TestRealHuntKeepsTheFailingRun(t *testing.T) {
	h := localHunter(t, "abd", func(_ context.Context, s *experiment.Spec) error {
		if s.Seed > 1 {
			s.Setting, s.Claims = "majority-lww", []checkers.Claim{checkers.Linearizable}
			s.Nemesis, s.Schedule = "clock:jump", nil
		}
		return nil
	})
	r, saved := hunted(t, h)
	require.Equal(t, 2, r.Total().Runs)
	require.Equal(t, results.ExitBroken, r.ExitStatus())
	require.Equal(t, []string{r.Violations()[0].Path}, saved)
	stored, err := results.Peek(saved[0])
	require.NoError(t, err)
	require.Equal(t, r.Violations()[0].Outcome().Hash, stored.Verdicts.HistoryHash)
}

func TestRunThatTheDeadlineStopsIsNotCounted(t *testing.T) {
	for completed, want := range map[int]int{1: results.ExitUnknown, 4: results.ExitHeld} {
		synctest.Test(t, func(t *testing.T) {
			h := localHunter(t, "abd", func(ctx context.Context, s *experiment.Spec) error {
				if int(s.Seed) > completed {
					<-ctx.Done()
				}
				return ctx.Err()
			})
			h.Seeds, h.report.Seeds, h.For = 0, 0, time.Hour
			r, saved := hunted(t, h)
			require.Equal(t, want, r.ExitStatus())
			require.Equal(t, completed, r.Total().Runs)
			require.Contains(t, r.Notes[0], "is not counted")
			require.Empty(t, saved)
		})
	}
}

func TestRealHuntContinuesWithoutUnavailableFaults(t *testing.T) {
	noFUSE := errors.New("no FUSE")
	h := localHunter(t, "abd", func(_ context.Context, s *experiment.Spec) error {
		if strings.Contains(s.Nemesis, "power") {
			return noFUSE
		}
		return nil
	})
	h.real().abilities = func(s *experiment.Spec, _ context.Context) ([]experiment.Ability, error) {
		all, err := s.AssumedAbilities()
		for i, a := range all {
			if node.NeedsFaultyDisks(a.Fault.Needs()) {
				all[i].Refusal = noFUSE
			}
		}
		return all, err
	}
	r, saved := hunted(t, h)
	require.Equal(t, results.ExitHeld, r.ExitStatus(), r.Text(100))
	require.Equal(t, 1, r.Total().Scenarios["total-outage"].Counted)
	require.Contains(t, r.Notes[0], "not available here: power")
	require.Empty(t, saved)
}

func TestRealPlansFollowTheTimings(t *testing.T) {
	h := localHunter(t, "abd", nil)
	h.real().agenda.timings = Timings{Start: time.Second, Failover: 10 * time.Second}
	var aimed []string
	durations := map[string]time.Duration{}
	for number := range 44 {
		w, from := h.real().choose(number)
		s, err := w.next(h.rng(number, ofRuns), uint64(number), &from)
		require.NoError(t, err)
		if from.aimed != nil {
			aimed = append(aimed, from.aimed.Entry.Name)
			continue
		}
		if from.drew == nil || from.drew.tracks == nil {
			require.EqualValues(t, 100, s.Rate)
		} else {
			require.Contains(t, s.Nemesis, "survivable")
		}
		if from.drew != nil {
			durations[from.drew.Name] = s.Duration()
		} else {
			require.Contains(t, s.Nemesis, "survivable")
		}
	}
	require.Contains(t, aimed, "lagging-replica")
	require.Len(t, durations, len(builtinScenarios()[experiment.Local])-4, "all but maintenance and those of one node")
	require.Equal(t, 64*time.Second, durations["combined"], "it assumes a quarter of that failover time")
	require.Equal(t, 80*time.Second, durations["split-network"])
	require.Equal(t, 12*time.Second, durations["total-outage"], "it sets its own duration")
}

func TestAFaultOnOneNodeIsNoTotalOutage(t *testing.T) {
	for faults, want := range map[string]bool{"kill:n1": false, "kill": true, "kill:all@1x": true} {
		c := Usual(sut.Subject(), experiment.Local)
		c.Base.Setting, c.Base.Nemesis = "abd", faults
		require.Equal(t, want, slices.Contains(hunterOf(t, c).report.required(), "total-outage"), faults)
	}
}

func TestViolationInAStoppedRunCounts(t *testing.T) {
	for _, claim := range []checkers.Claim{checkers.NoCrash, checkers.NoLostWrites} {
		synctest.Test(t, func(t *testing.T) {
			h := localHunter(t, "abd", nil)
			h.Seeds, h.report.Seeds, h.For = 0, 0, time.Hour
			var found []string
			h.Found = func(f *Failure) { found = append(found, f.Path) }
			execute := h.real().executeRun
			h.real().executeRun = func(r *experiment.Run, ctx context.Context, o experiment.Options) (*trial.Outcome, error) {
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
	for undecided, want := range map[int]string{1: "held", 2: "unknown"} {
		tries := 0
		h := localHunter(t, "abd", func(_ context.Context, s *experiment.Spec) error {
			if strings.Contains(s.Nemesis, "power") {
				tries++
				if tries <= undecided {
					s.MaxOps = 3
				}
			}
			return nil
		})
		h.Seeds, h.report.Seeds = 5, 5
		r, _ := hunted(t, h)
		require.Equal(t, 2, tries)
		require.Equal(t, want, r.Word(), r.Text(120))
		require.Equal(t, want == "unknown", strings.Contains(strings.Join(r.Doubts(), " "), "under power"))
	}
}
