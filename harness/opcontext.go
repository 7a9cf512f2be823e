package harness

import (
	"context"
	"sync"
	"time"
)

// opContext is the context of one operation. It behaves like context.WithTimeout, but creates the timer and registers
// with its parent only on the first call of Done or Err. A client that calls neither avoids that cost.
type opContext struct {
	parent   context.Context
	deadline time.Time

	transcriber transcriber

	mu       sync.Mutex
	inner    context.Context // created by real
	cancel   context.CancelFunc
	finished bool
}

var _ context.Context = (*opContext)(nil)

func newOpContext(parent context.Context, timeout time.Duration) *opContext {
	return &opContext{parent: parent, deadline: time.Now().Add(timeout)}
}

// finish ends the context, as a cancel function does.
func (c *opContext) finish() {
	c.mu.Lock()
	c.finished = true
	cancel := c.cancel
	c.mu.Unlock()
	if cancel != nil {
		cancel()
	}
}

// real returns the underlying context, creating it on first use.
func (c *opContext) real() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.inner == nil {
		c.inner, c.cancel = context.WithDeadline(c.parent, c.deadline)
		if c.finished {
			c.cancel()
		}
	}
	return c.inner
}

func (c *opContext) Deadline() (time.Time, bool) { return c.deadline, true }
func (c *opContext) Done() <-chan struct{}       { return c.real().Done() }
func (c *opContext) Err() error                  { return c.real().Err() }

// Value delegates to the underlying context if it exists. Package context uses Value to find a cancellable parent, and
// then needs no goroutine to watch it.
func (c *opContext) Value(key any) any {
	if key == (transcriptKey{}) {
		return &c.transcriber
	}
	c.mu.Lock()
	inner := c.inner
	c.mu.Unlock()
	if inner == nil {
		inner = c.parent
	}
	return inner.Value(key)
}
