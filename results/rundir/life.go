package rundir

import (
	"time"

	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Life follows the bytes behind a failure on one node, through the file operations of the original run.
type Life struct {
	Node int  `json:"node"`
	Fate Fate `json:"fate"`
	// Write is the operation whose data is followed. It is nil if the steps follow a file that the node needed.
	Write *FollowedWrite `json:"write,omitempty"`
	// Path is the file that the Fate refers to, if any.
	Path string `json:"path,omitempty"`
	// Faults name the faults that damaged the files of the steps, as in "power #1".
	Faults []string `json:"faults,omitempty"`
	// Steps are in order of time. Of similar operations they have only the first or the last.
	Steps []LifeStep `json:"steps"`
	// Incomplete reports that the run had too many file operations to record them all.
	Incomplete bool `json:"incomplete,omitempty"`
}

// FollowedWrite is a client's write that was lost, or that a later read missed.
type FollowedWrite struct {
	Op   int    `json:"op"`   // index in History.Ops
	Text string `json:"text"` // as in a failure report
	// Supersedes describes the counterexample's write, if this later write of the same key is followed instead.
	Supersedes string `json:"supersedes,omitempty"`
	// Found reports that its key and value were recognized in the files. Otherwise the node's file writes between
	// the request and the reply stand for it.
	Found bool `json:"found"`
	// AlsoLost are the other nodes on which it did not survive.
	AlsoLost []int `json:"also_lost,omitempty"`
}

// Fate says what became of the bytes of a [Life].
type Fate string

// The fates of a write.
const (
	NeverWritten Fate = "never-written" // it had reached no file when the node stopped; only in earlier releases
	// WrittenNowhere means that no node tried to write it. The node is one that restarted, and its files are not followed.
	WrittenNowhere Fate = "written-nowhere"
	// WriteFailed means that a write failed during the operation, and that the value reached no file of the node.
	WriteFailed Fate = "write-failed"
	Destroyed   Fate = "destroyed" // a fault took its last copy
	Torn        Fate = "torn"      // the value remained, but a fault damaged another part of the same file write
	Discarded   Fate = "discarded" // the node itself truncated, overwrote or removed its last copy
	// These three mean that it was on the disk after the restart. The new process then destroyed it, did not
	// read it, or read it.
	DiscardedByRecovery Fate = "discarded-by-recovery"
	SurvivedUnread      Fate = "survived-unread"
	Survived            Fate = "survived"
)

// The fates of a file.
const (
	Damaged   Fate = "damaged"   // a fault damaged it, or failed a call on it
	Undamaged Fate = "undamaged" // no fault did, and it is the last file that a failed start used
)

// LifeStep is a call of the node, an effect of a fault, or a change of the node's process.
type LifeStep struct {
	At time.Duration `json:"at_ns"`
	// Kind is one of the calls "write", "sync", "truncate" (to the length Offset), "create", "rename", "remove",
	// "read", "open" and "miss" (of a path that does not exist); the effects "lose", "undo", "corrupt" and
	// "wipe"; or "acknowledge", "kill", "power-off", "exit" and "start".
	Kind filelog.Kind `json:"kind"`
	// Path is the file's name after the step, and From its name before a rename.
	Path   string `json:"path,omitempty"`
	From   string `json:"from,omitempty"`
	Offset int64  `json:"offset"`
	Length int64  `json:"length"`
	// Size is the file's length before a write or a truncation. Hole is how far beyond it a write began.
	Size int64 `json:"size,omitempty"`
	Hole int64 `json:"hole,omitempty"`
	// Value reports that the step wrote (at Offset) or destroyed the value, or that a start found it.
	Value bool `json:"value,omitempty"`
	// Undone is the kind of call that an "undo" reverted.
	Undone filelog.Kind `json:"undone,omitempty"`
	// Fault names the fault that had the effect, failed the call or ignored the sync.
	Fault string `json:"fault,omitempty"`
	// Failed is set for a call that returned an error. A failed write has still stored Length bytes.
	Failed  bool `json:"failed,omitempty"`
	Ignored bool `json:"ignored,omitempty"`
	// Ended is when a sync completed. It is nil if the sync never did.
	Ended *time.Duration `json:"ended_ns,omitempty"`
	// Unsynced reports that the file of a rename, or the data of an acknowledgement, was not synced yet.
	Unsynced bool `json:"unsynced,omitempty"`
	// More counts the further failed calls or corruptions of the same fault in this file.
	More int `json:"more,omitempty"`
	// Detail is how the process exited, or the kind of a corruption.
	Detail string `json:"detail,omitempty"`
	// Stack is that of the call, the innermost frame first. A store to mapped memory has none.
	Stack stacks.Stack `json:"stack,omitempty"`
}
