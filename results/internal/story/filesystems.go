package story

import (
	"slices"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/results/rundir"
)

const (
	orderedNote = "Journaling file systems such as ext4 and XFS can lose a directory change " +
		"until a sync commits their journal."
	reorderedNote = "POSIX allows what power:reorder lost, but ext4 and XFS normally keep directory changes in order. " +
		"Use plain power to test for those."
	paddedNote = "The zeros of power:padded need a file system that can save a file's length before its data, " +
		"such as ext4 with data=writeback."
)

// fileSystemNotes says which file systems allow the losses of a run that broke a claim. The loss of unsynced
// data needs no note, because all of them allow it.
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
	return notes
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
	}
	return ""
}
