package story

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/campaign/leadership"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestLeaderChangesAreReported(t *testing.T) {
	changed := &harness.Leadership{Polled: true, Checks: 9, Targeted: 2, Changes: 2, Failover: 20 * time.Second}
	unchanged := &harness.Leadership{Polled: true, Checks: 9, Targeted: 2}
	for _, c := range []struct {
		of           *harness.Leadership
		fact, ending string
		first        bool
	}{
		{nil, "No faults.", "0 faults.", false},
		{changed, "2 leader changes; the median failover took 20 s.", "2 leader changes.", false},
		{leadership.Sum(changed, unchanged), "4 faults aimed at the leader; 2 leader changes.", "changes.", false},
		{unchanged, "THE LEADER NEVER CHANGED despite 2 faults", "no leader change seen.", true},
		{&harness.Leadership{Polled: true}, "not measured", "0 faults.", false},
		{&harness.Leadership{Targeted: 1}, "not measured", "0 faults.", false},
		{&harness.Leadership{Targeted: 2, Checks: 1}, "failover may be untested", "no leader change seen.", true},
		{&harness.Leadership{Targeted: 2, Checks: 1, Changes: 1}, "at least 1", "at least 1 leader change.", false},
	} {
		run := &rundir.Run{History: &history.History{}, Account: &harness.Account{Leadership: c.of}}
		run.Test.World = "local"
		facts := Facts(run)
		require.Equal(t, 1, strings.Count(strings.Join(facts, " "), c.fact), facts)
		require.Equal(t, c.first, strings.Contains(facts[0], c.fact), facts)
		require.True(t, strings.HasSuffix(answer(run), c.ending), answer(run))
	}
}
