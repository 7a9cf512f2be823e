// Package keepalive lets the runner ask a driver for a client that holds no idle connection.
package keepalive

import "context"

type key struct{}

// Disable returns a context for opening a client that closes its connection after each request.
func Disable(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Disabled reports whether a context comes from [Disable].
func Disabled(ctx context.Context) bool { return ctx.Value(key{}) != nil }
