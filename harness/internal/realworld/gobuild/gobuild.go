// Package gobuild builds Go packages as static Linux programs, for the images of nodes and agents.
package gobuild

import "context"

// UndoDir is the directory in which a program with an undo log keeps that log.
const UndoDir = "/.assay-undo"

type undoLogKey struct{}

// WithUndoLog returns a context with which [Program] builds programs that log how to undo unsynced writes.
func WithUndoLog(ctx context.Context) context.Context {
	return context.WithValue(ctx, undoLogKey{}, true)
}

// WantsUndoLog reports whether ctx derives from a result of [WithUndoLog].
func WantsUndoLog(ctx context.Context) bool { return ctx.Value(undoLogKey{}) != nil }
