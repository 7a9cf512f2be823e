package harness

import (
	"fmt"
	"strings"
)

// PowerLoss selects which unsynced data a power loss drops.
type PowerLoss string

// The kinds of loss. All except LoseAny need [CanChooseLoss].
const (
	// LoseAny chooses at random: each file keeps a prefix of its writes and possibly part of the
	// next one, and the disk keeps a prefix of its directory changes.
	LoseAny PowerLoss = ""
	// LoseUnsynced drops all unsynced writes and directory changes.
	LoseUnsynced PowerLoss = "unsynced"
	// LoseSuffix keeps a random proper prefix of each file's writes. No write is torn, and directory
	// changes are kept.
	LoseSuffix PowerLoss = "prefix"
	// LoseTorn tears the last write of each file that can be torn: the beginning of that write and
	// all earlier writes are kept. Other files and directory changes are kept.
	LoseTorn PowerLoss = "torn"
	// LosePadded is LoseSuffix on a file system that makes a file's length durable before its data:
	// zeros take the place of the lost appends.
	LosePadded PowerLoss = "padded"
	// LoseNames undoes all unsynced creations, renames and removals. File contents are kept.
	LoseNames PowerLoss = "names"
	// LoseReordered undoes a random subset of the creations, renames and removals that POSIX does not
	// make durable: only a sync of its own directory saves a name. A change that builds on an undone
	// one is undone too. File contents are kept.
	LoseReordered PowerLoss = "reorder"
)

// ReorderedIn returns [LoseReordered] restricted to the changes of names that match a pattern, and
// to those that build on them.
func ReorderedIn(files Files) PowerLoss {
	if files == "" {
		return LoseReordered
	}
	return LoseReordered + ":" + PowerLoss(files)
}

// Reorders reports whether l is [LoseReordered] or a result of [ReorderedIn], and returns its pattern.
func (l PowerLoss) Reorders() (files Files, ok bool) {
	kind, pattern, _ := strings.Cut(string(l), ":")
	return Files(pattern), PowerLoss(kind) == LoseReordered
}

// Validate returns an error if l is neither one of the constants nor a valid result of [ReorderedIn].
func (l PowerLoss) Validate() error {
	if files, ok := l.Reorders(); ok {
		return files.Validate()
	}
	switch l {
	case LoseAny, LoseUnsynced, LoseSuffix, LoseTorn, LosePadded, LoseNames:
		return nil
	}
	return fmt.Errorf("%q is not a kind of data that a power loss can drop", string(l))
}
