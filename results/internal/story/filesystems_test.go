package story

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestFileSystemNotes(t *testing.T) {
	data := &harness.DataLoss{Files: []harness.LostFile{{Name: "wal", Bytes: 1}}}
	name := &harness.DataLoss{Files: []harness.LostFile{{Name: "wal", Undone: true}}}
	for _, c := range []struct {
		variant string
		lost    *harness.DataLoss
		verdict checkers.Verdict
		want    []string
	}{
		{"", data, checkers.Broken, []string{unsyncedNote}},
		{"", name, checkers.Broken, []string{orderedNote}},
		{"rare", name, checkers.Broken, []string{orderedNote}},
		{"reorder", name, checkers.Broken, []string{reorderedNote}},
		{"reorder", nil, checkers.Broken, nil},
		{"reorder", name, checkers.Held, nil},
		{"padded", data, checkers.Broken, []string{paddedNote}},
	} {
		fault := harness.PlannedFault{Kind: "power", Variant: c.variant, Lost: c.lost}
		run := &rundir.Run{
			History:  &history.History{},
			Account:  &harness.Account{Planned: []harness.PlannedFault{fault, fault}},
			Verdicts: &rundir.Verdicts{Results: []checkers.Result{{Verdict: c.verdict}}},
		}
		run.Test.World = "program"
		require.Equal(t, c.want, fileSystemNotes(run), "%+v", c)
		require.Subset(t, Facts(run), c.want)
	}
}

func TestFailedSyncNoteNeedsALaterPowerLossOnThatNode(t *testing.T) {
	for _, c := range []struct {
		effect    harness.DiskEffect
		kind      string
		id, node  int
		mentioned bool
	}{
		{harness.SyncFailed, "power", 2, 0, true},
		{harness.SyncFailed, "power", 0, 0, false},
		{harness.SyncFailed, "power", 2, 1, false},
		{harness.SyncFailed, "kill", 2, 0, false},
		{harness.WriteFailed, "power", 2, 0, false},
	} {
		hits := &harness.DiskHits{Hits: []harness.DiskHit{{Effect: c.effect, File: "/data/wal"}}}
		fault := history.Fault{ID: c.id, Kind: c.kind, Nodes: []int{c.node}, Effect: history.Proof{OK: true}}
		notes := fileSystemNotes(&rundir.Run{
			History:  &history.History{Faults: []history.Fault{fault}},
			Account:  &harness.Account{Planned: []harness.PlannedFault{{ID: new(1), Kind: "disk", Hits: hits}}},
			Verdicts: &rundir.Verdicts{Results: []checkers.Result{{Verdict: checkers.Broken}}},
		})
		if c.mentioned {
			require.Regexp(t, "/data/wal failed on node 0.*new file", notes)
		} else {
			require.Empty(t, notes, "%+v", c)
		}
	}
}
