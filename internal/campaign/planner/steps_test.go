package planner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/campaign/ledger"
	"github.com/assay-chaos/assay/internal/run/experiment"
)

func withSteps(steps ...string) StepFinder {
	return func(experiment.Spec) []string { return steps }
}

func TestEachStepGetsARun(t *testing.T) {
	r := Request{Spec: reference(experiment.Program, "kill,power")}
	can := Abilities{
		CompactionSteps: withSteps("after-create/data/N.base", "after-rename/data/MANIFEST"),
		RecoverySteps:   withSteps("after-truncate/data/log"),
	}
	var names []string
	for _, run := range r.Aim(0, can) {
		if run.Entry.Steps == "" {
			continue
		}
		require.Contains(t, run.Spec.Nemesis, "="+run.step)
		var result ledger.Run
		run.MarkAimed(&result)
		names = append(names, result.Series.Name)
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
	unexpected := func(experiment.Spec) []string {
		t.Error("the steps were probed")
		return nil
	}
	require.NotEmpty(t, r.Aim(0, Abilities{CompactionSteps: unexpected, RecoverySteps: unexpected}))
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
		"only a log":   {[]harness.Site{write}, 0, "compactions, because"},
		"new segments": {[]harness.Site{write, {Name: "after-create/N"}}, 1, "compactions, because"},
		"another node": {[]harness.Site{write, peerRename}, 0, "compactions, because"},
		"all nodes":    {[]harness.Site{write, rename, peerRename}, 1, "^$"},
		"another role": {append(merges, write, rename), 1, "1 step that node 0 did not perform, such as after-remove/segment$"},
		"a rename":     {[]harness.Site{write, {Name: "before-rename/log"}, rename}, 1, "^$"},
		"too many":     {many, mostSteps, "2 further steps"},
	} {
		var l ledger.Ledger
		r := Request{Spec: reference(experiment.Program, "kill")}
		require.Len(t, r.compactionSteps(&l, c.sites), c.steps, name)
		require.Regexp(t, c.omitted, strings.Join(l.Omitted, "\n"), name)
	}
}

func TestFailedProbesOfStepsAreReported(t *testing.T) {
	var l ledger.Ledger
	r := Request{Spec: reference(experiment.Program, "none")}
	invalid := r.Spec
	invalid.Setting = "absent"
	require.Equal(t, []string{"after-rename/*"}, r.probeCompactions(t.Context(), &l, invalid))
	require.Empty(t, r.probeRecovery(t.Context(), &l, invalid))
	require.Len(t, l.Omitted, 2)
	require.Contains(t, l.Omitted[0], "each step of a compaction")
	require.Contains(t, l.Omitted[1], "each step of a recovery")
}
