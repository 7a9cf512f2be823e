package virtual

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"runtime/debug"
	"time"
)

// A Task is a coroutine: plain blocking Go code that runs only while the loop
// has resumed it, and gives control back when it waits. One runs at a time, so
// tasks need no locks, and the order in which they run is that of the events.
//
// A task waits for a condition like this:
//
//	c, err := t.Enter(ctx)
//	if err != nil {
//		return err
//	}
//	defer t.Leave(c)
//	for !there && c.Err() == nil {
//		t.Park("what it waits for")
//	}
//
// The code that makes the condition true calls [Loop.Wake].
type Task struct {
	loop   *Loop
	name   string
	worker int // -1: none
	next   func() (struct{}, bool)
	yield  func(struct{}) bool
	ctx    *Context
	doing  string // what it waits for, for error messages
	pos    int    // place in Loop.tasks
	queued bool   // is in Loop.ready
	stuck  int    // calls since it last waited that were refused, see refused
	done   bool
}

// Worker returns the task's worker number, or -1 if it is not a worker.
func (t *Task) Worker() int { return t.worker }

// spawn creates a task and marks it ready.
func (l *Loop) spawn(ctx context.Context, name string, f func(ctx context.Context)) *Task {
	t := &Task{loop: l, name: name, worker: -1, pos: len(l.tasks)}
	l.tasks = append(l.tasks, t)
	t.ctx = l.newContext(ctx, -1)
	t.next, _ = iter.Pull(func(yield func(struct{}) bool) {
		t.yield = yield
		defer t.finish()
		f(t.ctx)
	})
	l.Wake(t)
	return t
}

// finish ends the task, also when it ends by a panic or by runtime.Goexit.
func (t *Task) finish() {
	l := t.loop
	if r := recover(); r == errStuck {
		l.Fail(fmt.Errorf("%s: %w", t.name, errStuck))
	} else if r != nil {
		l.Fail(fmt.Errorf("%s panicked: %v\n%s", t.name, r, debug.Stack()))
	}
	t.done = true
	t.ctx.end(context.Canceled)
	last := len(l.tasks) - 1
	l.tasks[t.pos] = l.tasks[last]
	l.tasks[t.pos].pos = t.pos
	l.tasks[last] = nil
	l.tasks = l.tasks[:last]
}

// Wake schedules a task to run before the next event. Wake-ups may be spurious, so call Park in a loop.
func (l *Loop) Wake(t *Task) {
	if !t.queued && !t.done {
		t.queued = true
		l.ready = append(l.ready, t)
	}
}

// Enter begins a wait: until Leave, the task is woken when ctx ends. It returns an error if ctx is already done.
func (t *Task) Enter(ctx context.Context) (*Context, error) {
	c := t.loop.adopt(ctx)
	if c.err != nil {
		return nil, t.refused(c.err)
	}
	c.wait(t)
	return c, nil
}

// Leave ends the wait that Enter has begun.
func (t *Task) Leave(c *Context) { c.unwait(t) }

// Park yields until the task is woken. doing describes the wait in the error of a deadlock.
func (t *Task) Park(doing string) {
	t.doing, t.stuck = doing, 0
	t.yield(struct{}{})
}

// stuckLimit bounds a task's consecutive attempts to wait under a context that is done.
const stuckLimit = 10_000

// errStuck ends a task that would go on for ever, with time standing still.
var errStuck = errors.New("the task keeps calling the world after its context is done")

// refused counts an attempt to wait under a context that is done, and returns err. It panics beyond stuckLimit.
func (t *Task) refused(err error) error {
	if t.stuck++; t.stuck > stuckLimit {
		panic(errStuck)
	}
	return err
}

// runReady resumes the tasks that can go on.
func (l *Loop) runReady() {
	for i := 0; i < len(l.ready); i++ {
		t := l.ready[i]
		t.queued = false
		if !t.done {
			l.current = t
			t.next()
			l.current = nil
		}
	}
	clear(l.ready)
	l.ready = l.ready[:0]
	l.stirred = true
}

// Current returns the task that is running, and nil outside of tasks.
func (l *Loop) Current() *Task { return l.current }

// Task runs f as a task: the one that is running, or else a new one, for which it runs
// the loop as Await does.
func (l *Loop) Task(ctx context.Context, f func(ctx context.Context, t *Task) error) error {
	if l.current != nil {
		return f(ctx, l.current)
	}
	return l.Await(ctx, func(ctx context.Context) error { return f(ctx, l.current) })
}

// Go implements [harness.Executor].
func (l *Loop) Go(ctx context.Context, f func(ctx context.Context)) {
	if !l.closed {
		l.spawn(ctx, "task", f)
	}
}

// Sleep implements [harness.Executor].
func (l *Loop) Sleep(ctx context.Context, d time.Duration) error {
	return l.Task(ctx, func(ctx context.Context, t *Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(c)
		at := l.After(d)
		if at == l.now {
			return nil
		}
		it, timer := l.Push(at, kindTimer)
		it.Msg = t
		for l.now < at && c.err == nil {
			t.Park("Sleep")
		}
		l.Cancel(timer)
		if l.now >= at {
			return nil
		}
		return c.err
	})
}

// Await implements [harness.Executor]. Called from a task it just calls f. It
// is an error when nothing more can happen and f has not returned, or when f
// takes longer than Config.MaxAwait; f's context is then cancelled.
func (l *Loop) Await(ctx context.Context, f func(ctx context.Context) error) error {
	if l.current != nil {
		return f(ctx)
	}
	if err := l.usable(ctx); err != nil {
		return err
	}
	var result error
	t := l.spawn(ctx, "task", func(ctx context.Context) { result = f(ctx) })
	err := l.run(ctx, l.After(l.cfg.MaxAwait), func() bool { return t.done })
	if t.done && l.err == nil {
		return result
	}
	switch {
	case err == errIdle:
		err = l.wrap(fmt.Errorf("deadlock: a task is waiting for %s, but no events remain", t.doing))
	case err == nil:
		err = l.wrap(fmt.Errorf("a task waiting for %s did not return within %v (Config.MaxAwait)", t.doing, l.cfg.MaxAwait))
	}
	l.cancelTask(t)
	return err
}

// cancelTask cancels a task, and runs it as far as possible without advancing time.
func (l *Loop) cancelTask(t *Task) {
	t.ctx.end(context.Canceled)
	l.drain()
}

// drain lets tasks run until all wait.
func (l *Loop) drain() {
	for len(l.ready) > 0 {
		l.runReady()
	}
}
