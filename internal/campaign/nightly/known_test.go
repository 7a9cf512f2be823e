package nightly

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/domain/failure"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
)

// A fix changes the programs. The known failure must then run, and pass.
func TestKnownFailureRunsOnEditedPrograms(t *testing.T) {
	testsize.Long(t)
	n := newNight(config(t))
	n.cfg.Worlds = []string{experiment.Program}
	s := experiment.Default(n.cfg.Subject, experiment.Program)
	s.Setting, s.Nemesis, s.Seed, s.Rate, s.Claims = "abd", "partition", 1, 50, []checkers.Claim{checkers.Linearizable}
	s.SetDuration(3 * time.Second)
	before := results.Test{Subject: s.Subject.Name, World: s.World, Plan: s.Plan, Programs: results.Programs{Nodes: "before the fix", Clients: "before the fix"}}

	n.know([]campaign.Known{{Test: before, Claims: s.Claims}})
	n.replay(t.Context(), n.cfg.now().Add(time.Hour))
	require.Empty(t, n.ledger.Gaps)
	require.Equal(t, 1, n.summary.runs("known"))
	require.Equal(t, results.ExitHeld, n.summary.ExitStatus())
}

func TestKnownFailureStaysShrunk(t *testing.T) {
	s := abd("power:all@1s")
	s.Setting = "abd-nofsync"
	s.Claims = []checkers.Claim{checkers.Linearizable}
	s.Schedule, _ = s.Faults()
	known := campaign.Known{Test: hunt.Record(s), Claims: s.Claims, First: "2026-12-01"}
	known.Test.Small = true

	n := newNight(config(t))
	n.dir = t.TempDir()
	n.know([]campaign.Known{known})
	r := n.classify(t.Context(), planner.Run{Spec: s}, breaking(checkers.Linearizable), nil)
	r.Findings = []ledger.Finding{{Kind: failure.Kind{Claim: checkers.Linearizable}}}
	n.see(&r, n.entries[0])
	n.regroup()
	require.Contains(t, n.summary.Failures[0].where(), " under power (")

	n.publish(t.Context())
	require.NotEmpty(t, n.summary.Failures[0].Path)
	require.Contains(t, n.summary.Failures[0].where(), " under power (", "after the run was saved")
}

// A regression case does not record that it was shrunk, and its list may lack the faults of its schedule.
func TestKnownFailureIsNamedAfterItsSchedule(t *testing.T) {
	for list, want := range map[string]string{"": "power", "none": "power", "kill": "kill,power"} {
		s := abd("power:all@1s")
		s.Schedule, _ = s.Faults()
		s.Nemesis = list

		n := newNight(config(t))
		record(n, s, breaking(checkers.Linearizable))
		f := &n.summary.Failures[0]
		require.Equal(t, "abd 3/2/2 under "+want, f.Cell)
		require.Contains(t, f.where(), " under power (")
		require.Equal(t, want, scopeOfTest(&f.Test).Faults)
	}
}
