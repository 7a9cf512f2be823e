package harness

import "context"

// A Versioned is a [System] that reports which software its nodes run. A run directory keeps the
// answers, so that it can serve as a bug report.
type Versioned interface {
	System
	// Version returns the version of a ready node. It may be followed by lines of configuration, and
	// must not contain secrets. The error is [errors.ErrUnsupported] for a node that cannot be asked.
	Version(ctx context.Context, w World, node int) (string, error)
}

// A Statement is one request that a client sent for an operation.
type Statement struct {
	Node int    `json:"node"` // that received it
	Text string `json:"text"`
	Args []any  `json:"args,omitempty"` // bound parameters
}

type transcriptKey struct{}

// Sent records that a client is sending a statement for the operation that ctx belongs to. The
// report of a violation shows the statements of its operations. Do not record credentials, and do
// not modify args afterwards.
func Sent(ctx context.Context, node int, text string, args ...any) {
	if t, ok := ctx.Value(transcriptKey{}).(*[]Statement); ok {
		*t = append(*t, Statement{node, text, args})
	}
}
