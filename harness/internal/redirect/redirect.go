// Package redirect carries the target of an HTTP redirect from the client that received it to the client that follows
// it. The two differ, because the runner chooses the node and has one client for each.
package redirect

import (
	"context"
	"errors"
)

// A Target replaces the path and the query of one request.
type Target struct {
	// Request is the method, the path and the query that the caller chose, before any redirect.
	Request string `json:"request"`
	// URI is the path and the query to send instead.
	URI string `json:"uri"`
}

// Error marks the error for a response that redirects to a node of the cluster.
type Error struct {
	Err error
	Target
	// Local means that the same node is to get another URI.
	Local bool
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// TargetOf returns the target of an error, or nil if it is no redirect.
func TargetOf(err error) *Target {
	if e, ok := errors.AsType[*Error](err); ok {
		return &e.Target
	}
	return nil
}

type key struct{}

// With returns the context for repeating an operation after a redirect. t may be nil.
func With(ctx context.Context, t *Target) context.Context {
	if t == nil {
		return ctx
	}
	return context.WithValue(ctx, key{}, t)
}

// From returns the target that [With] has stored, or nil.
func From(ctx context.Context) *Target {
	t, _ := ctx.Value(key{}).(*Target)
	return t
}
