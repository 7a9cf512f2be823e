package planner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/catalogue"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func TestEachStepGetsARun(t *testing.T) {
	r := Request{Spec: reference(experiment.Program, "kill,power")}
	can := Abilities{Steps: map[catalogue.Procedure][]harness.Site{
		catalogue.Compaction: {{Name: "after-create/data/N.base", Node: 2}, {Name: "after-rename/data/MANIFEST", Node: 2}},
		catalogue.Recovery:   {{Name: "after-truncate/data/log", Node: 2}},
	}}
	var names []string
	for _, run := range NewSequence(r).Round(0, can) {
		if run.Entry.Sites == "" {
			continue
		}
		require.Contains(t, run.Spec.Nemesis, "="+run.step)
		schedule, err := run.Spec.Faults()
		require.NoError(t, err)
		require.Equal(t, []int{2}, schedule[1].Fault.Nodes(), "the node that performs the step")
		names = append(names, run.series.Name)
	}
	require.Equal(t, []string{
		"unsynced-replacement at after-rename/data/MANIFEST",
		"interrupted-compaction at after-create/data/N.base",
		"interrupted-compaction at after-rename/data/MANIFEST",
		"interrupted-recovery at after-truncate/data/log",
	}, names)
}

func TestStepsAreProbedOnlyIfNodesMayCrash(t *testing.T) {
	r := Request{Spec: reference(experiment.Program, "partition")}
	var names []string
	for _, probe := range probesOf(r, new(ledger.Ledger), new(Abilities)) {
		names = append(names, probe.Entry.Name)
	}
	require.Equal(t, []string{"empty-probe", "control-probe"}, names)
}

func TestRealWorldsHaveOnlyFileSites(t *testing.T) {
	for list, possible := range map[string]bool{
		"power:rare":                     true,
		"kill:site=after-*:again=*/log":  true,
		"kill:site=after-send/*":         false,
		"kill:rare:again=failpoint/open": false,
	} {
		s := reference(experiment.Local, list)
		require.Equal(t, possible, resolves(&s), list)
	}
}

func TestRealProbesCountSites(t *testing.T) {
	r := Request{Spec: reference(experiment.Local, "kill,power,partition")}
	var counting []string
	for _, run := range probesOf(r, new(ledger.Ledger), new(Abilities)) {
		if run.Spec.CountSites {
			counting = append(counting, run.Entry.Name)
		}
	}
	require.ElementsMatch(t, []string{"compaction-probe", "recovery-probe", "failover-probe"}, counting)
}

func TestCompactionSteps(t *testing.T) {
	write := harness.Site{Name: "after-write/log"}
	rename := harness.Site{Name: "after-rename/log"}
	peerRename := harness.Site{Name: rename.Name, Node: 1}
	merges := []harness.Site{{Name: "after-remove/segment", Node: 1}, {Name: "after-remove/segment", Node: 2}}
	var many []harness.Site
	for i := range mostSteps + 2 {
		many = append(many, harness.Site{Name: fmt.Sprint("after-remove/", i)})
	}
	for name, c := range map[string]struct {
		sites   []harness.Site
		steps   int
		omitted string
	}{
		"no files":     {[]harness.Site{{Name: "after-send/peer"}}, 0, "^$"},
		"only a log":   {[]harness.Site{write}, 0, "snapshots or compactions .*200 writes., because"},
		"new segments": {[]harness.Site{write, {Name: "after-create/N"}}, 1, "compactions apart from crashes at after-create/N .*200 writes"},
		"another node": {[]harness.Site{write, peerRename}, 1, "^$"},
		"growth":       {[]harness.Site{write, {Name: "after-truncate/db"}}, 0, "snapshots or compactions .*200 writes., because"},
		"shrinkage":    {[]harness.Site{write, {Name: "before-truncate/db", Shrinks: true}}, 0, "^$"},
		"all nodes":    {[]harness.Site{write, rename, peerRename}, 1, "^$"},
		"another role": {append(merges, write, rename), 2, "^$"},
		"a rename":     {[]harness.Site{write, {Name: "before-rename/log"}, rename}, 1, "^$"},
		"too many":     {many, mostSteps, "2 further steps"},
	} {
		var l ledger.Ledger
		r := Request{Spec: reference(experiment.Program, "kill")}
		p := prober{Space: newSpace(r, false), ledger: &l, can: new(Abilities)}
		p.learnSteps(catalogue.Compaction, c.sites)
		require.Len(t, p.can.Steps[catalogue.Compaction], c.steps, name)
		require.Regexp(t, c.omitted, strings.Join(l.Omissions(), "\n"), name)
	}
}

func TestFailedProbesOfStepsAreReported(t *testing.T) {
	var l ledger.Ledger
	r := Request{Spec: reference(experiment.Program, "kill")}
	for _, run := range probesOf(r, &l, new(Abilities)) {
		run.Learn(&Result{Err: harness.ErrStandstill})
	}
	require.Regexp(t, "each step of a compaction.*each step of a recovery", l.Omissions())
}
