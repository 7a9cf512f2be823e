package replica

import (
	"iter"
	"math/bits"
)

// Marks is a set of noteworthy paths of the protocol. Every [Output] records which of them its inputs took. The core
// never reads them, and a driver may ignore them.
type Marks uint64

type mark uint8

const (
	markWriteBack           mark = iota // a read stores what it is about to answer
	markWriteBackSkipped                // W replicas hold it already
	markReadRepaired                    // a stale replica is sent the newest record
	markAnswerRepeated                  // a replica answers a round for the second time
	markAnswerToEarlierBoot             // an answer has outlived the process that asked
	markResent                          // a round was not answered in time
	markQueryFailed                     // a request ends in its query round
	markStoreFailed                     // a request ends in a later one
	markStoreOutdated                   // a replica holds a newer record than it is sent
	markNotDurableYet                   // a record is used while it is on its way to the disk
	markOwnQuorum                       // a request brings its own R or W
	markFallbackAsked                   // another node stands in for a replica
	markHintReplayed                    // a replica has taken a record that was kept for it
	markAntiEntropyPulled               // a comparison has brought a newer record
	markFastPath                        // a change needs no prepare
	markPrepareRejected                 // a higher ballot was promised
	markAcceptRejected                  // the same, in the second phase
	markAcceptRepeated                  // the ballot was accepted before
	markBallotLost                      // a proposer tries again with a higher one
	markReadTakesBallot                 // no majority agreed on what it has accepted
	markOwnChangeFound                  // an attempt that was given up has taken effect
	markLineageExhausted                // the outcome of an abandoned attempt can no longer be determined
	markOtherEpoch                      // a message is fenced off
	markViewEntered                     // a new view is in force
	markRoundRestarted                  // a new view restarts a request's round
	markRecordMoved                     // a record is sent to its new replicas
	markTombstoneBuried                 // a tombstone is sent to all of its replicas
	markTombstoneCollected              // a tombstone is removed
	markRecordDamaged                   // Storage has lost a record
	markRecordMended                    // a lost record is restored from the peers
)

var markNames = [...]string{
	markWriteBack:           "write-back",
	markWriteBackSkipped:    "write-back-skipped",
	markReadRepaired:        "read-repaired",
	markAnswerRepeated:      "answer-repeated",
	markAnswerToEarlierBoot: "answer-to-earlier-boot",
	markResent:              "resent",
	markQueryFailed:         "query-failed",
	markStoreFailed:         "store-failed",
	markStoreOutdated:       "store-outdated",
	markNotDurableYet:       "not-durable-yet",
	markOwnQuorum:           "own-quorum",
	markFallbackAsked:       "fallback-asked",
	markHintReplayed:        "hint-replayed",
	markAntiEntropyPulled:   "anti-entropy-pulled",
	markFastPath:            "fast-path",
	markPrepareRejected:     "prepare-rejected",
	markAcceptRejected:      "accept-rejected",
	markAcceptRepeated:      "accept-repeated",
	markBallotLost:          "ballot-lost",
	markReadTakesBallot:     "read-takes-ballot",
	markOwnChangeFound:      "own-change-found",
	markLineageExhausted:    "lineage-exhausted",
	markOtherEpoch:          "other-epoch",
	markViewEntered:         "view-entered",
	markRoundRestarted:      "round-restarted",
	markRecordMoved:         "record-moved",
	markTombstoneBuried:     "tombstone-buried",
	markTombstoneCollected:  "tombstone-collected",
	markRecordDamaged:       "record-damaged",
	markRecordMended:        "record-mended",
}

// AllMarks is the set of all marks.
const AllMarks Marks = 1<<len(markNames) - 1

// Names yields the names of the marks, such as "ballot-lost", in a fixed order.
func (m Marks) Names() iter.Seq[string] {
	return func(yield func(string) bool) {
		for left := uint64(m & AllMarks); left != 0; left &= left - 1 {
			if !yield(markNames[bits.TrailingZeros64(left)]) {
				return
			}
		}
	}
}

func (r *Replica) mark(m mark) { r.out.Marks |= 1 << m }

func (r *Replica) markIf(taken bool, m mark) {
	if taken {
		r.mark(m)
	}
}
