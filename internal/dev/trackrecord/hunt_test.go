package trackrecord

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/campaign/hunt"
)

func TestAFindNeedsItsClaimAndAllEvidence(t *testing.T) {
	h := Hunt{Claims: []checkers.Claim{checkers.Converges, checkers.Recovers}, Log: patterns{"sent snapshot"}, Report: patterns{"replicas differ"}}
	h.Except = patterns{"^txn.*power"}
	for name, change := range map[string]func(*hunt.Entry){
		"an excepted run": func(e *hunt.Entry) { e.Test.Workload, e.Test.Plan.Nemesis = "txn-append", "kill,power" },
		"":                func(*hunt.Entry) {},
		"another claim":   func(e *hunt.Entry) { e.Broken = []checkers.Claim{checkers.NoCrash} },
		"no log line":     func(e *hunt.Entry) { e.Logged = nil },
		"another report":  func(e *hunt.Entry) { e.Report = "no recovery" },
	} {
		e := hunt.Entry{Broken: []checkers.Claim{checkers.Recovers}, Logged: []string{"sent snapshot"}, Report: "the replicas\n   differ"}
		change(&e)
		require.Equal(t, name == "", h.shows(&e), name)
	}
}

func TestHeadlineOfHuntsCountsEveryBugOnce(t *testing.T) {
	found := func(cpu time.Duration) HuntResult { return HuntResult{Found: true, CPU: cpu} }
	var b markdown
	b.huntTotals([]*Row{
		{ID: "always", Hunt: &Hunt{}, Hunts: []HuntResult{found(10 * time.Second), found(20 * time.Second)}},
		{ID: "once", Hunt: &Hunt{}, Hunts: []HuntResult{found(time.Minute), {CPU: findLimit}}},
		{ID: "late", Hunt: &Hunt{}, Hunts: []HuntResult{found(2 * findLimit)}},
		{ID: "unreachable", Hunt: &Hunt{Unreachable: "It needs a large value."}},
		{ID: "real-time"},
	})
	require.Contains(t, b.String(), "on average **1.5 of the 4 tuning bugs**. The median find takes 20 CPU seconds.")
}

func TestHeldOutBugsAreReportedSeparately(t *testing.T) {
	known := &Row{ID: "known", Hunt: &Hunt{}, Hunts: []HuntResult{{Found: true, CPU: 10 * time.Second}}}
	heldOut := &Row{ID: "new", Tags: []string{tagHeldOut}, Hunt: &Hunt{}}
	page := func() string {
		var b markdown
		b.huntTotals([]*Row{known, heldOut})
		require.Contains(t, b.String(), "**1 of the 1 tuning bug**. The median find takes 10 CPU seconds.")
		return b.String()
	}
	require.Contains(t, page(), "No hunt has been measured for the 1 other bug.")
	heldOut.Hunts = []HuntResult{{Found: true, CPU: time.Minute}, {CPU: findLimit}}
	require.Contains(t, page(), "**0.5 of the 1 other bug**. The median find takes 60 CPU seconds.")
}

func TestHeldOutRowsAreHuntedOnlyByName(t *testing.T) {
	root, err := findRoot()
	require.NoError(t, err)
	heldOut := func(args ...string) []*Row {
		rows, err := (&tool{home: root}).parse(args)
		require.NoError(t, err)
		require.NotEmpty(t, rows)
		return where(rows, (*Row).heldOut)
	}
	all := heldOut()
	require.NotEmpty(t, all)
	require.Empty(t, heldOut("--hunt", "1"))
	require.Len(t, heldOut("--hunt", "1", all[0].ID), 1)
}
