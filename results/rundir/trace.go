package rundir

import (
	"cmp"
	"slices"

	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Trace holds the events around a violation of a simulated run: those that its operations caused, and those that
// changed the nodes' values.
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

// TraceEvent is one event of a trace. Its kind is one of package sim, or "held": the node's value became Label.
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
