package instrument

import (
	"github.com/assay-chaos/assay/harness/internal/simevent"
	"github.com/assay-chaos/assay/internal/domain/stacks"
)

// Trace reports the messages that selected operations cause: the clients' requests, the resulting
// requests between nodes, and all responses. Each event is a sim.Event. Tracing does not change the run.
type Trace struct {
	// Op returns the operation that a worker is running at a time, or -1 if it is not traced.
	Op func(worker int, at int64) int
	// All also reports the messages that no traced operation caused.
	All bool
	// Elsewhere reports whether a message's bytes show that it belongs to other operations. It may be
	// nil.
	Elsewhere func(message []byte) bool
	// Take receives each message once it has arrived or was lost, so not in time order. Msg is a text
	// such as "GET /kv/7", and ops lists the operations that caused it, in ascending order. Node faults
	// are reported without operations.
	Take func(e simevent.Event, ops []int)
	// TakeDetail, if not nil, is called instead of Take. It also receives the nodes' file writes.
	TakeDetail func(e simevent.Event, ops []int, d Detail)
}

// Detail says what code caused an event of a [Trace], and which file it concerns.
type Detail struct {
	// Stack is that of a node's goroutine when it began to send a message, wrote to a file, or requested a
	// sync. It is nil for other events, and if it cannot be read.
	Stack stacks.Stack
	// File is the file of a write or a sync. Offset and Length are the bytes of a write.
	File           string
	Offset, Length int64
}

// Record stores the text of the host calls numbered From to To-1.
type Record struct {
	From, To int
	Calls    []string
}
