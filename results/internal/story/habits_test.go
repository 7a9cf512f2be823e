package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

// runAfter returns a run in which one fault on node 0, from 10 to 20, was followed by a violation of recovers.
func runAfter(p harness.PlannedFault) *rundir.Run {
	p.ID = new(0)
	p.Nodes = []int{0}
	return &rundir.Run{
		History:  &history.History{Faults: []history.Fault{{Nodes: p.Nodes, Start: 10, End: 20}}},
		Account:  &harness.Account{Planned: []harness.PlannedFault{p}},
		Verdicts: &rundir.Verdicts{Results: []checkers.Result{{Claim: checkers.Recovers, Verdict: checkers.Broken}}},
	}
}

func addKill(run *rundir.Run) {
	run.History.Faults = append(run.History.Faults, history.Fault{ID: 1, Kind: "kill", Nodes: []int{0}, Start: 25, End: 26})
}

type habitCase struct {
	change func(*rundir.Run)
	want   string // a pattern, or "" for no habit
}

func checkHabits(t *testing.T, base func() *rundir.Run, cases map[string]habitCase) {
	for name, c := range cases {
		run := base()
		c.change(run)

		if c.want == "" {
			require.Empty(t, Habits(run), name)
			continue
		}
		require.Len(t, Habits(run), 1, name)
		require.Regexp(t, c.want, Habits(run)[0], name)
	}
}

func TestHabitAfterDiskError(t *testing.T) {
	base := func() *rundir.Run {
		hits := &harness.DiskHits{Hits: []harness.DiskHit{{Effect: harness.WriteFailed}}}
		run := runAfter(harness.PlannedFault{Traits: harness.FailsDisk, Hits: hits})
		run.History.Ops = []history.Op{{F: history.Write, Outcome: history.Fail, Call: 30, Return: 31}}
		return run
	}
	servesWithLastWriteAt := func(at int64) func(*rundir.Run) {
		return func(r *rundir.Run) {
			r.History.Ops[0].Outcome = history.OK
			r.Account.Sites = []harness.Site{{Name: "after-write/data/wal", Last: at}}
		}
	}

	checkHabits(t, base, map[string]habitCase{
		"read-only":      {func(*rundir.Run) {}, "not served a write .* restart-after-disk-error: true$"},
		"forwards":       {servesWithLastWriteAt(9), "not written to its files"},
		"resumed":        {servesWithLastWriteAt(30), ""},
		"no failed call": {func(r *rundir.Run) { r.Account.Planned[0].Hits = nil }, ""},
		"declared":       {func(r *rundir.Run) { r.Account.Planned[0].Restarted = []int{0} }, ""},
		"exited":         {func(r *rundir.Run) { r.Account.Crashes = []harness.Crash{{At: 15}} }, ""},
		"killed":         {addKill, ""},
		"other claim":    {func(r *rundir.Run) { r.Verdicts.Results[0].Claim = checkers.Linearizable }, ""},
	})
}

func TestHabitAfterSiteCrash(t *testing.T) {
	base := func() *rundir.Run {
		run := runAfter(harness.PlannedFault{Traits: harness.Kills | harness.AtSite, Site: "after-create/data/LOCK"})
		run.Account.Crashes = []harness.Crash{{At: 40}}
		return run
	}
	hangs := func(r *rundir.Run) {
		r.Account.Crashes = nil
		r.Account.Rejoins = []harness.Rejoin{{To: history.Never}}
	}
	serves := func(r *rundir.Run) {
		r.History.Ops = []history.Op{{F: history.Read, Outcome: history.OK, Call: 30, Return: 31}}
	}

	checkHabits(t, base, map[string]habitCase{
		"refuses":       {func(*rundir.Run) {}, `not-sites: \["LOCK"\]$`},
		"hangs":         {hangs, "not-sites"},
		"served first":  {serves, ""},
		"killed again":  {addKill, ""},
		"other node":    {func(r *rundir.Run) { r.Account.Crashes[0].Node = 1 }, ""},
		"runtime error": {func(r *rundir.Run) { r.Account.Crashes[0].Log = "panic: runtime error: index" }, ""},
	})
}

func TestFilesOfSite(t *testing.T) {
	for site, want := range map[string]harness.Files{
		"after-create/data/pg/postmaster.pid": "postmaster.pid",
		"before-write/data/MANIFEST-N":        "MANIFEST-*",
		"after-rename/data/locks/N":           "locks/*",
		"after-send/peer":                     "",
		"failpoint/raft/beforeSave":           "",
		"after-write/other":                   "",
		"":                                    "",
	} {
		require.Equal(t, want, filesOfSite(site), site)
	}
}
