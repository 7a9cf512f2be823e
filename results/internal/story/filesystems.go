package story

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	unsyncedNote = "Those bytes had not been synced. If the store had acknowledged them, a sync is missing before its reply."
	orderedNote  = "Journaling file systems such as ext4 and XFS can lose a directory change " +
		"until a sync commits their journal."
	reorderedNote = "POSIX allows what power:reorder lost, but ext4 and XFS normally keep directory changes in order. " +
		"Sync the directory after each creation, rename or removal. If the store needs only those file systems, " +
		"list power:reorder as not-applicable (in Go, Unfelt)."
	failedSyncNote = "A sync of %s failed on node %d before that node lost power. Linux, as with ext4, keeps the " +
		"unwritten data readable, but no later sync saves it, even after a restart of the process. " +
		"If the store reuses such a file, make it copy the contents to a new file and sync that, " +
		"or list disk:eio as not-applicable (in Go, Unfelt)."
	paddedNote = "The zeros of power:padded need a file system that can save a file's length before its data, " +
		"such as ext4 with data=writeback."
)

// fileSystemNotes connects the losses of a run with the claim that it broke. It says which file systems allow them,
// except for the loss of unsynced data, which all of them allow.
func fileSystemNotes(run *rundir.Run) (notes []string) {
	broken := func(r checkers.Result) bool { return r.Verdict == checkers.Broken }
	if run.Account == nil || run.Verdicts == nil || !slices.ContainsFunc(run.Verdicts.Results, broken) {
		return nil
	}
	for _, p := range run.Account.Planned {
		if note := fileSystemNote(p); note != "" && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	if hit, ok := syncFailedBeforePowerLoss(run); ok {
		notes = append(notes, fmt.Sprintf(failedSyncNote, cmp.Or(textfmt.Printable(hit.File), "the disk"), hit.Node))
	}
	return notes
}

// syncFailedBeforePowerLoss returns the first failed sync on a node that lost power later.
func syncFailedBeforePowerLoss(run *rundir.Run) (harness.DiskHit, bool) {
	for _, p := range run.Account.Planned {
		if p.ID == nil || p.Hits == nil {
			continue
		}
		for _, hit := range p.Hits.Hits {
			laterLoss := func(f history.Fault) bool {
				losesPower := f.Effect.OK && run.Account.Traits(&f).Any(harness.LosesUnsynced)
				return f.ID > *p.ID && losesPower && slices.Contains(f.Nodes, hit.Node)
			}
			if hit.Effect == harness.SyncFailed && slices.ContainsFunc(run.History.Faults, laterLoss) {
				return hit, true
			}
		}
	}
	return harness.DiskHit{}, false
}

func fileSystemNote(p harness.PlannedFault) string {
	switch loss := harness.PowerLoss(p.Variant); {
	case p.Lost == nil:
	case loss == harness.LoseReordered:
		return reorderedNote
	case loss == harness.LosePadded:
		return paddedNote
	case slices.ContainsFunc(p.Lost.Files, func(f harness.LostFile) bool { return f.Undone }):
		return orderedNote
	case slices.ContainsFunc(p.Lost.Files, func(f harness.LostFile) bool { return f.Bytes > 0 }):
		return unsyncedNote
	}
	return ""
}
