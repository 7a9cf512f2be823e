package harness

import "fmt"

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
	// LoseNames undoes all unsynced creations, renames and removals. File contents are kept.
	LoseNames PowerLoss = "names"
)

// Validate returns an error if l is not one of the constants.
func (l PowerLoss) Validate() error {
	switch l {
	case LoseAny, LoseUnsynced, LoseSuffix, LoseTorn, LoseNames:
		return nil
	}
	return fmt.Errorf("%q is not a kind of data that a power loss can drop", string(l))
}
