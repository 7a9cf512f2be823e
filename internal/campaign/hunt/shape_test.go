package hunt

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func TestScenariosFollowTheShape(t *testing.T) {
	testsize.Long(t)
	abd, err := sut.Subject().Setting("abd")
	require.NoError(t, err)
	for _, c := range []struct {
		nodes         int
		except, early string
	}{
		{1, "", "unsynced-commits interrupted-commits stopped-node"},
		{1, "power", "stopped-node"},
		{3, "", "total-outage isolated-leader stopped-leader"},
		{3, "power", "total-outage isolated-leader stopped-leader"},
	} {
		cfg := Usual(&subject.Subject{Name: "kv", Settings: []subject.Setting{{
			Name: "only", System: abd.Default().System, Nodes: c.nodes,
			Promises: []subject.Promise{{Claim: checkers.Linearizable, Except: c.except}, {Claim: checkers.Recovers}},
		}}}, experiment.Local)
		cfg.Base.Setting, cfg.Base.Workload = "only", "register"
		h := simulating(hunterOf(t, cfg), nil)
		var early []string
		for number := range 16 {
			if e := h.planned(t, number).Entry; !e.Aimed() && !e.Random {
				early = append(early, e.Name)
			}
		}
		require.Equal(t, strings.Fields(c.early), early, c)
		require.False(t, h.plan.Main().Doubts(checkers.Linearizable), c)
		for _, s := range h.specs(t, 20) {
			if strings.Contains(s.Nemesis, "power") {
				require.Equal(t, c.except == "", slices.Contains(s.Claimed(), checkers.Linearizable), c)
			}
		}
	}
}

func TestOnlyClaimsAboutTheFinalStateGetTheFullWait(t *testing.T) {
	h := localHunter(t, "abd", nil)
	settle := func(c checkers.Claim) time.Duration {
		s := h.Base
		s.Claims = []checkers.Claim{c}
		return h.economize(s).Settle
	}
	require.Equal(t, briefSettle, settle(checkers.Recovers))
	require.Equal(t, experiment.AutoSettle, settle(checkers.NoLostWrites))
	require.Equal(t, experiment.AutoSettle, settle(checkers.Converges))
	h.Base.Settle = time.Hour
	require.Equal(t, time.Hour, settle(checkers.Recovers), "the user has chosen it")
}

func TestHuntEndsIfPowerCannotReachTheData(t *testing.T) {
	testsize.Long(t)
	for _, use := range []harness.DiskUse{{Outside: []string{"/kv.db"}}, {Dir: "/data", Untouched: true}} {
		h := localHunter(t, "abd", func(_ context.Context, s *experiment.Spec) error {
			s.MaxOps = 3 // the run is undecided
			return nil
		})
		h.Jobs = 1
		execute := h.executeRun
		h.executeRun = func(r *experiment.Run, ctx context.Context, o experiment.Options) (*trial.Outcome, error) {
			out, err := execute(r, ctx, o)
			out.Run.Account.Disks = []harness.DiskUse{use}
			return out, err
		}
		r, _ := hunted(t, h)
		require.Equal(t, 1, r.Total().Runs)
		require.Equal(t, results.ExitUnknown, r.ExitStatus())
		require.Contains(t, strings.Join(r.Doubts(), "\n"), "the key data")
	}
}
