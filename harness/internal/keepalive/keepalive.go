// Package keepalive lets the runner choose how a driver's client treats idle connections.
package keepalive

import "context"

type key struct{}

// Disable returns a context for opening a client that closes its connection after each request.
func Disable(ctx context.Context) context.Context { return context.WithValue(ctx, key{}, true) }

// Disabled reports whether a context comes from [Disable].
func Disabled(ctx context.Context) bool { return ctx.Value(key{}) != nil }

type trustKey struct{}

// Trust returns a context for opening a client that reuses a connection even if the server has closed it.
func Trust(ctx context.Context) context.Context { return context.WithValue(ctx, trustKey{}, true) }

// Trusted reports whether a context comes from [Trust].
func Trusted(ctx context.Context) bool { return ctx.Value(trustKey{}) != nil }
