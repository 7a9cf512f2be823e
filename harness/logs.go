package harness

import (
	"context"
	"io"
)

// A TimedLogger is a [World] that knows when its nodes wrote each line of their logs.
type TimedLogger interface {
	// TimedLog is like [World.Log], but each line begins with the time at which the world received
	// it and a space. The time is on the executor's clock, in seconds with nine decimals, and never
	// decreases. A line without a time continues the line before it.
	TimedLog(ctx context.Context, node int) ([]byte, error)
}

// A LogFollower is a [TimedLogger] that keeps only the end of a long log in memory.
type LogFollower interface {
	TimedLogger
	// FollowLog writes the node's timed log to w: what it has now, and then all that is added. It
	// replaces an earlier writer, ignores write errors, and does not affect the run.
	FollowLog(node int, w io.Writer) error
}

// ReadLog returns a node's log, with times if the world is a [TimedLogger].
func ReadLog(ctx context.Context, w World, node int) ([]byte, error) {
	if t, ok := w.(TimedLogger); ok {
		return t.TimedLog(ctx, node)
	}
	return w.Log(ctx, node)
}
