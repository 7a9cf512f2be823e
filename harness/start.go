package harness

import (
	"context"
	"fmt"
	"strings"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// StartError is the error of a world whose nodes were started but did not form a cluster. It
// carries the nodes' logs, because the world is already closed.
type StartError struct {
	Err  error
	Logs [][]byte // by node, without the spares
	// Timed reports that the logs are those of a [TimedLogger].
	Timed bool
}

// FailedStart returns a [StartError] with the logs of a world's nodes. Call it before the world is
// closed. It fetches them even if ctx is done, and notes in a log why that log is incomplete.
// The error also names the first assertion that a node violated.
func FailedStart(ctx context.Context, w World, err error) *StartError {
	logs := make([][]byte, w.Nodes())
	for n := range logs {
		var unread error
		if logs[n], unread = ReadLog(context.WithoutCancel(ctx), w, n); unread != nil {
			logs[n] = fmt.Appendf(logs[n], "\nassay: this log could not be read in full: %v\n", unread)
		}
	}
	if a := assertionsOf(ctx, w).FirstViolated(); a != nil {
		err = fmt.Errorf("%w\nnode %d had violated the %s",
			err, a.Failed.Node, textfmt.Printable(strings.TrimSpace(a.String()+" "+a.Failed.Details)))
	}
	_, timed := w.(TimedLogger)
	return &StartError{Err: err, Logs: logs, Timed: timed}
}

func (e *StartError) Error() string { return e.Err.Error() }

// Unwrap returns why the start failed.
func (e *StartError) Unwrap() error { return e.Err }
