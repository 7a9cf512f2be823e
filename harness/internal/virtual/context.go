package virtual

import (
	"context"
	"math"
	"slices"
	"time"
)

// never is later than every event.
const never int64 = math.MaxInt64

// Context is a context on virtual time. Its deadline is an event in the queue, and
// its cancellation wakes the tasks that wait under it. It belongs to the tasks
// of one loop: other goroutines must not use it.
//
// Every Context descends from the loop's root, which ends when the loop is closed. An external context, such as one for
// Ctrl-C or one derived by the standard library, gets a proxy Context that polls it; see watch.
type Context struct {
	loop     *Loop
	parent   context.Context // for values
	up       *Context        // the parent for cancellation
	pos      int             // place in up.kids
	kids     []*Context
	waiters  []*Task
	first    [1]*Task // initial storage for waiters; there is usually one
	afters   []*after
	deadline int64
	timer    Timer
	done     chan struct{} // created by the first call of Done
	err      error
	watched  bool // follows parent by polling
}

// after is a function to be called when a context is done.
type after struct{ f func() }

var _ context.Context = (*Context)(nil)

// newContext derives a context from any parent, with timeout d. A negative d means no timeout.
func (l *Loop) newContext(parent context.Context, d time.Duration) *Context {
	c := &Context{loop: l, parent: parent, up: l.adopt(parent)}
	c.deadline = c.up.deadline
	if c.up.err != nil {
		c.err = c.up.err
		return c
	}
	c.hang()
	if d < 0 {
		return c
	}
	if at := l.After(d); at < c.deadline {
		c.deadline = at
		var it *Item
		it, c.timer = l.Push(at, kindDeadline)
		it.Msg = c
	}
	return c
}

// Timeout implements [harness.Executor].
func (l *Loop) Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	c := l.newContext(ctx, max(d, 0))
	if d <= 0 {
		c.end(context.DeadlineExceeded)
	}
	return c, func() { c.end(context.Canceled) }
}

// adopt returns the Context that represents ctx, creating a proxy if necessary.
func (l *Loop) adopt(ctx context.Context) *Context {
	if c, ok := ctx.(*Context); ok && c.loop == l {
		return c
	}
	if v, ok := ctx.(*valueContext); ok && v.loop == l {
		return v.Context
	}
	done := ctx.Done()
	if done == nil {
		return l.root
	}
	// The channel identifies the source of cancellation: contexts with
	// values only share it with their parents.
	for _, c := range l.watches {
		if c.parent.Done() == done {
			return c
		}
	}
	c := &Context{loop: l, parent: ctx, up: l.root, deadline: never, watched: true}
	if c.err = ctx.Err(); c.err == nil {
		c.err = l.root.err
	}
	if c.err == nil {
		c.hang()
		l.watches = append(l.watches, c)
	}
	return c
}

// watch polls the external contexts, and ends the proxies of those that are done.
func (l *Loop) watch() {
	l.stirred = false
	for i := 0; i < len(l.watches); i++ {
		c := l.watches[i]
		if err := c.parent.Err(); err != nil {
			c.end(err) // takes it out of watches
			i = -1
		}
	}
}

func (c *Context) hang() {
	c.pos = len(c.up.kids)
	c.up.kids = append(c.up.kids, c)
}

func (c *Context) unhang() {
	up := c.up
	if up == nil {
		return
	}
	c.up = nil
	last := len(up.kids) - 1
	up.kids[c.pos] = up.kids[last]
	up.kids[c.pos].pos = c.pos
	up.kids[last] = nil
	up.kids = up.kids[:last]
	up.tidy()
}

// tidy stops polling an external context that has no children or waiters.
func (c *Context) tidy() {
	if c.watched && c.err == nil && len(c.kids) == 0 && len(c.waiters) == 0 {
		c.unwatch()
	}
}

func (c *Context) unwatch() {
	if i := slices.Index(c.loop.watches, c); i >= 0 {
		c.loop.watches = slices.Delete(c.loop.watches, i, i+1)
	}
	c.unhang()
}

// end makes the context and everything below it done.
func (c *Context) end(err error) {
	if c.err != nil {
		return
	}
	c.err = err
	c.loop.stirred = true
	c.loop.Cancel(c.timer)
	if c.done != nil {
		close(c.done)
	}
	if c.watched {
		c.unwatch()
	} else {
		c.unhang()
	}
	kids := c.kids
	c.kids = nil
	for _, k := range kids {
		k.up = nil
		k.end(err)
	}
	for _, t := range c.waiters {
		c.loop.Wake(t)
	}
	afters := c.afters
	c.afters = nil
	for _, a := range afters {
		a.f()
	}
}

// wait registers a task to be woken when the context is done, and unwait removes it.
func (c *Context) wait(t *Task) {
	if c.waiters == nil {
		c.waiters = c.first[:0]
	}
	c.waiters = append(c.waiters, t)
}

func (c *Context) unwait(t *Task) {
	if i := slices.Index(c.waiters, t); i >= 0 {
		c.waiters = slices.Delete(c.waiters, i, i+1)
	}
	c.tidy()
}

// Deadline is on the world's clock: [Epoch] plus virtual time.
func (c *Context) Deadline() (time.Time, bool) {
	if c.deadline == never {
		return time.Time{}, false
	}
	return Epoch.Add(time.Duration(c.deadline)), true
}

func (c *Context) Done() <-chan struct{} {
	if c.done == nil {
		c.done = make(chan struct{})
		if c.err != nil {
			close(c.done)
		}
	}
	return c.done
}

func (c *Context) Err() error { return c.err }

func (c *Context) Value(key any) any { return c.parent.Value(key) }

// WithValue is [context.WithValue], but the loop schedules the result exactly as it does c.
func (c *Context) WithValue(key, value any) context.Context {
	return &valueContext{c, context.WithValue(c, key, value)}
}

// valueContext is a Context with additional values.
type valueContext struct {
	*Context
	values context.Context
}

func (v *valueContext) Value(key any) any { return v.values.Value(key) }

func (v *valueContext) WithValue(key, value any) context.Context {
	return &valueContext{v.Context, context.WithValue(v.values, key, value)}
}

// AfterFunc lets contexts that the standard library derives from this one follow it at once, without a goroutine, whose
// timing would be nondeterministic.
func (c *Context) AfterFunc(f func()) (stop func() bool) {
	if c.err != nil {
		f()
		return func() bool { return false }
	}
	a := &after{f}
	c.afters = append(c.afters, a)
	return func() bool {
		i := slices.Index(c.afters, a)
		if i < 0 {
			return false
		}
		c.afters = slices.Delete(c.afters, i, i+1)
		return true
	}
}
