package virtual

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// Epoch is the true wall-clock time at virtual time 0.
var Epoch = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// Config describes a [Loop].
type Config struct {
	Name string // of the world, for errors
	Seed uint64 // of the run, for errors
	// MaxAwait is how much virtual time one Await may take before it is given up
	// as stuck.
	MaxAwait time.Duration
	// World carries out the items that it pushes. It is nil where there are only
	// functions and tasks.
	World World
}

// World handles the items that a world pushes itself.
type World interface {
	// Happen handles an item whose kind is at least [KindWorld]. It must either call Release before any code outside
	// its package runs, or keep the item and call Insert or Release later.
	Happen(slot uint32, it *Item)
	// Recover is deferred around the event loop. If it recovers a panic that affects only part of the world, the loop
	// continues.
	Recover()
}

// plain is a world without items of its own.
type plain struct{}

func (plain) Happen(uint32, *Item) { panic("virtual: an Item was queued, but the loop has no World") }

func (plain) Recover() {}

// Loop runs events and tasks in virtual time, one at a time. It advances only during [Loop.Wait] and [Loop.Await]. Its
// methods may be called from its tasks and events, and from outside while it is not running, but not from other
// goroutines. An event must not block.
//
// A world holds its Loop by value, which saves an indirection per event, and must call Init first.
type Loop struct {
	queue
	cfg     Config
	now     int64
	events  uint64 // that have happened
	instant int    // events since time last passed

	root        *Context
	watches     []*Context // contexts from outside
	stirred     bool       // a task has run or a context has ended since watch
	tasks       []*Task
	ready       []*Task // to be resumed, in order
	current     *Task   // runs now; nil: none
	workers     []worker
	completions []harness.Completion
	peeks       []peek // by time

	running bool // inside run
	closed  bool
	err     error // why the run has failed
}

var _ harness.Executor = (*Loop)(nil)

// errIdle means that no events remain.
var errIdle = errors.New("the event queue is empty")

// Init sets the loop up, at virtual time 0.
func (l *Loop) Init(cfg Config) {
	if cfg.World == nil {
		cfg.World = plain{}
	}
	l.cfg = cfg
	l.root = &Context{loop: l, parent: context.Background(), deadline: never}
}

// instantLimit is the number of events at one instant after which the loop reports a livelock.
const instantLimit = 2_000_000

// run executes tasks and events until goal reports true, virtual time reaches limit, or an error occurs.
func (l *Loop) run(ctx context.Context, limit int64, goal func() bool) (err error) {
	if err := l.usable(ctx); err != nil {
		return err
	}
	l.running, l.stirred = true, true
	defer func() { l.current, l.running = nil, false }()
	for ended := false; !ended; {
		ended, err = l.guard(ctx, limit, goal)
	}
	return err
}

// guard calls loop. ended is false if the world recovered a panic, and the loop must be resumed.
func (l *Loop) guard(ctx context.Context, limit int64, goal func() bool) (ended bool, err error) {
	defer l.cfg.World.Recover()
	err = l.loop(ctx, limit, goal)
	return true, err
}

// loop is the body of run, without panic recovery.
func (l *Loop) loop(ctx context.Context, limit int64, goal func() bool) error {
	for ticks := 1; ; ticks++ {
		l.drain()
		if l.stirred && len(l.watches) > 0 || ticks%1024 == 0 {
			l.watch()
			if len(l.ready) > 0 {
				continue
			}
		}
		if l.err != nil {
			return l.err
		}
		if goal() {
			return nil
		}
		if ticks%1024 == 0 {
			if err := ctx.Err(); err != nil {
				return err
			}
		}
		if l.closed {
			return l.Closed()
		}
		at, ok := l.peek()
		if !ok {
			return errIdle
		}
		if len(l.peeks) > 0 {
			l.peekBefore(min(at, limit))
		}
		if at > limit {
			l.now = limit
			return nil
		}
		if at > l.now {
			l.now = at
			l.instant = 0
		}
		if l.instant++; l.instant > instantLimit {
			l.Fail(fmt.Errorf("%d events occurred without time advancing", instantLimit))
			continue
		}
		l.events++
		slot := l.pop()
		if it := &l.slots[slot]; it.Kind >= KindWorld {
			l.cfg.World.Happen(slot, it)
		} else {
			l.happen(slot, it)
		}
	}
}

// happen handles an item whose kind is below KindWorld.
func (l *Loop) happen(slot uint32, it *Item) {
	kind, what := it.Kind, it.Msg
	l.Release(slot)
	switch kind {
	case kindTimer:
		l.Wake(what.(*Task))
	case kindDeadline:
		what.(*Context).end(context.DeadlineExceeded)
	case kindFunc:
		what.(func())()
	}
}

// Now implements [harness.Executor].
func (l *Loop) Now() int64 { return l.now }

// Cooperative implements [harness.Executor].
func (l *Loop) Cooperative() bool { return true }

// Events returns how many events have happened.
func (l *Loop) Events() uint64 { return l.events }

// After returns the time d from now. It never overflows.
func (l *Loop) After(d time.Duration) int64 {
	if d <= 0 {
		return l.now
	}
	if int64(d) > never-1-l.now {
		return never - 1
	}
	return l.now + int64(d)
}

// At schedules f for the given time, or for now if that has passed. Events of the same time run in the order in which
// they were scheduled. f must not block.
func (l *Loop) At(at int64, f func()) Timer {
	it, t := l.Push(max(at, l.now), kindFunc)
	it.Msg = f
	return t
}

// Reset cancels the event of *t, if any, and schedules f to be called after d in its place.
func (l *Loop) Reset(t *Timer, d time.Duration, f func()) {
	l.Cancel(*t)
	*t = l.At(l.After(d), f)
}

// Stop cancels the event of *t, if any, and zeroes *t.
func (l *Loop) Stop(t *Timer) {
	l.Cancel(*t)
	*t = Timer{}
}

// Fail ends the run. Only the first error is kept.
func (l *Loop) Fail(err error) {
	if l.err == nil {
		l.err = l.wrap(err)
	}
}

// Err returns why the run has failed, and nil if it has not.
func (l *Loop) Err() error { return l.err }

// wrap adds the world's name, the seed and the virtual time to an error.
func (l *Loop) wrap(err error) error {
	return fmt.Errorf("%s: seed %d, virtual time %v: %w", l.cfg.Name, l.cfg.Seed, time.Duration(l.now), err)
}

// usable returns an error if the loop cannot run now.
func (l *Loop) usable(ctx context.Context) error {
	switch {
	case l.err != nil:
		return l.err
	case l.closed:
		return l.Closed()
	case l.running:
		return l.wrap(errors.New("a node called the world directly: a node must use only its Host"))
	}
	return ctx.Err()
}

// Close ends the loop: nothing more will happen. Tasks that are still waiting get their
// contexts' errors and run to their end. Where a task calls Close, the others do so once
// it waits or returns.
func (l *Loop) Close() {
	if l.closed {
		return
	}
	l.closed = true
	l.root.end(context.Canceled)
	if !l.running {
		l.drain()
	}
}

// Closed returns an error that is [harness.ErrClosed] once the loop is closed, and nil
// before.
func (l *Loop) Closed() error {
	if !l.closed {
		return nil
	}
	return l.wrap(harness.ErrClosed)
}
