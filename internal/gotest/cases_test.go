package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign"
	"github.com/assay-chaos/assay/internal/campaign/matrix"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/store/sut"
)

// A case is run again as it was, and judged within the same bounds: what it says must not
// depend on how fast the machine is.
func TestCaseIsTheSameRun(t *testing.T) {
	t.Chdir(t.TempDir())
	k := test{T: t, subject: sut.Subject()}
	k.base = matrix.Base(k.subject)
	k.base.InSeries = false // as in prepare
	s := k.base
	s.Setting, s.Workload, s.Nemesis, s.Seed, s.Claims = "abd", "register", "clock", 7, []checkers.Claim{checkers.Linearizable}
	_, err := campaign.WriteCase(k.caseDir(), results.Test{Subject: k.subject.Name, World: s.World, Plan: s.WithWaits().Plan})
	require.NoError(t, err)
	corpus, err := campaign.ReadCorpus(k.caseDir())
	require.NoError(t, err)
	again, err := corpus[0].Spec(k.subject, k.base.Budget)
	require.NoError(t, err)
	s.KeepLoad()
	require.Equal(t, s.WithWaits(), again)
}

func TestTheOptionClaimsReplacesThePromises(t *testing.T) {
	k, _ := begin(t, sut.Subject(), "register", []Option{In("one-one"), Claims("no-stale-read,converges")})
	defer k.progress.stop()

	require.NoError(t, k.prepare(experiment.Sim, "register"))
	require.Equal(t, []checkers.Claim{checkers.FreshReads, checkers.Converges}, k.base.Claims)
	require.False(t, k.base.Promised)
}
