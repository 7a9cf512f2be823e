package rundir

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Trace is what happened between the nodes around a violation of a simulated run: what
// its operations led to, and what changed what the nodes held.
type Trace struct {
	Schema int          `json:"schema"`
	Key    int32        `json:"key"`  // of which it is told what the nodes held; -1: none
	Ops    []int        `json:"ops"`  // the operations of the violation: places in History.Ops
	Wall   int64        `json:"wall"` // the true wall clock at the history's time 0, in Unix nanoseconds
	Events []TraceEvent `json:"events"`
	Cut    bool         `json:"cut,omitempty"` // there were more
	// Stacks are the distinct Go stacks of the events, in the program world.
	Stacks []stacks.Stack `json:"stacks,omitempty"`
}

// TraceEvent is one of them. Kinds are those of package sim, and held: from then on
// the node held what Label says.
type TraceEvent struct {
	At      int64  `json:"at"` // nanoseconds of the history's time
	Kind    string `json:"kind"`
	Node    int    `json:"node"`
	Peer    int    `json:"peer"`          // -1: none
	Ops     []int  `json:"ops,omitempty"` // that have led to it, of the violation's
	ID      uint64 `json:"id,omitempty"`
	Label   string `json:"label,omitempty"`
	Version string `json:"version,omitempty"` // of the key: a stamp, a ballot, a term
	Note    string `json:"note,omitempty"`
	// Stack is the position in Trace.Stacks, from 1, of the stack that made a send, write or sync.
	Stack int `json:"stack,omitempty"`
	// File is the file of a write or a sync. Offset and Length are the bytes of a write.
	File   string `json:"file,omitempty"`
	Offset int64  `json:"offset,omitempty"`
	Length int64  `json:"length,omitempty"`
}

// Sort puts the events in the order of time.
func (t *Trace) Sort() {
	slices.SortStableFunc(t.Events, func(a, b TraceEvent) int { return cmp.Compare(a.At, b.At) })
}
