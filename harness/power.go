package harness

import "fmt"

// PowerLoss says what a loss of power takes of that which is not durable.
type PowerLoss string

// What can be lost. All but LoseAny need [CanChooseLoss].
const (
	// LoseAny leaves it to chance: each file keeps a prefix of its writes and perhaps a part of
	// the next one, and the disk a prefix of its changes of names.
	LoseAny PowerLoss = ""
	// LoseUnsynced takes all writes and all changes of names.
	LoseUnsynced PowerLoss = "unsynced"
	// LoseSuffix leaves each file a random prefix of its writes, never all. None is torn, and
	// names stay.
	LoseSuffix PowerLoss = "prefix"
	// LoseTorn stops each file in the middle of its last write that can be torn: the beginning
	// of that write stays, with all before it. Other files and names stay.
	LoseTorn PowerLoss = "torn"
	// LoseNames undoes all creations, renames and removals. The content of files stays.
	LoseNames PowerLoss = "names"
)

// Validate refuses what is none of the constants.
func (l PowerLoss) Validate() error {
	switch l {
	case LoseAny, LoseUnsynced, LoseSuffix, LoseTorn, LoseNames:
		return nil
	}
	return fmt.Errorf("%q is nothing that a loss of power can take", string(l))
}
