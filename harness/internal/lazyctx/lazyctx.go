// Package lazyctx provides a context with a timeout that costs little unless it is used.
package lazyctx

import (
	"context"
	"sync"
	"time"
)

// Context behaves like the result of [context.WithTimeout], but creates its timer and registers with its parent only on
// the first call of Done or Err. A client that calls neither avoids that cost.
type Context struct {
	parent   context.Context
	deadline time.Time

	mu       sync.Mutex
	inner    context.Context // nil until the first call of Done or Err
	cancel   context.CancelFunc
	canceled bool
}

// WithTimeout returns a value, so that the caller can allocate it as part of a struct. It must not be copied after its
// first use.
func WithTimeout(parent context.Context, timeout time.Duration) Context {
	return Context{parent: parent, deadline: time.Now().Add(timeout)}
}

// Cancel ends the context.
func (c *Context) Cancel() {
	c.mu.Lock()
	c.canceled = true
	cancel := c.cancel
	c.mu.Unlock()

	if cancel != nil {
		cancel()
	}
}

// force returns the underlying context, creating it on first use.
func (c *Context) force() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.inner == nil {
		c.inner, c.cancel = context.WithDeadline(c.parent, c.deadline)
		if c.canceled {
			c.cancel()
		}
	}
	return c.inner
}

// Deadline implements [context.Context].
func (c *Context) Deadline() (time.Time, bool) { return c.deadline, true }

// Done implements [context.Context].
func (c *Context) Done() <-chan struct{} { return c.force().Done() }

// Err implements [context.Context].
func (c *Context) Err() error { return c.force().Err() }

// Value delegates to the underlying context if it exists. Package context uses Value to find a cancellable parent, and
// then needs no goroutine to watch it.
func (c *Context) Value(key any) any {
	c.mu.Lock()
	inner := c.inner
	c.mu.Unlock()

	if inner == nil {
		inner = c.parent
	}
	return inner.Value(key)
}
