package virtual

import (
	"cmp"
	"context"
	"errors"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

var bg = context.Background()

// newLoop makes a loop that is closed with the test.
func newLoop(t *testing.T, cfg Config) *Loop {
	t.Helper()
	cfg.MaxAwait = cmp.Or(cfg.MaxAwait, time.Hour)
	l := new(Loop)
	l.Init(cfg)
	t.Cleanup(l.Close)
	return l
}

// await runs f as a task, which must succeed.
func await(t *testing.T, l *Loop, f func(ctx context.Context) error) {
	t.Helper()
	require.NoError(t, l.Await(bg, f))
}

// pass lets virtual time pass.
func pass(t *testing.T, l *Loop, d time.Duration) {
	t.Helper()
	await(t, l, func(ctx context.Context) error { return l.Sleep(ctx, d) })
}

// silence waits for what never comes.
func silence(ctx context.Context, l *Loop) error {
	return l.Task(ctx, func(ctx context.Context, t *Task) error {
		c, err := t.Enter(ctx)
		if err != nil {
			return err
		}
		defer t.Leave(c)
		for c.Err() == nil {
			t.Park("an answer")
		}
		return c.Err()
	})
}

// tick makes events that never end.
func tick(l *Loop, every time.Duration) {
	l.At(l.After(every), func() { tick(l, every) })
}

func TestSleepAndTimeout(t *testing.T) {
	l := newLoop(t, Config{})
	await(t, l, func(ctx context.Context) error {
		require.NoError(t, l.Sleep(ctx, 0))
		require.NoError(t, l.Sleep(ctx, -time.Second))
		require.Zero(t, l.Now())

		short, cancel := l.Timeout(ctx, time.Second)
		defer cancel()
		long, cancelLong := l.Timeout(short, time.Hour)
		defer cancelLong()
		at, ok := long.Deadline()
		require.True(t, ok)
		require.Equal(t, Epoch.Add(time.Second), at, "the parent's deadline is earlier")
		require.ErrorIs(t, l.Sleep(long, time.Minute), context.DeadlineExceeded)
		require.Equal(t, time.Second, time.Duration(l.Now()))
		<-long.Done()
		require.ErrorIs(t, l.Sleep(long, time.Minute), context.DeadlineExceeded)

		now, cancelNow := l.Timeout(ctx, 0)
		defer cancelNow()
		require.ErrorIs(t, now.Err(), context.DeadlineExceeded)
		return nil
	})
	require.Empty(t, l.watches)
	require.Empty(t, l.root.kids)
}

// Contexts that the standard library derives from a task's, and contexts that
// are cancelled by another task, wake whoever waits under them, at that time.
func TestDerivedContexts(t *testing.T) {
	type key struct{}
	for name, derive := range map[string]func(context.Context) (context.Context, context.CancelFunc){
		"WithCancel": context.WithCancel,
		"WithCancel twice": func(c context.Context) (context.Context, context.CancelFunc) {
			c, outer := context.WithCancel(context.WithValue(c, key{}, 1))
			c, inner := context.WithCancel(context.WithValue(c, key{}, 2))
			return c, func() { outer(); inner() }
		},
		"independent": func(context.Context) (context.Context, context.CancelFunc) { return context.WithCancel(bg) },
		"Timeout":     func(c context.Context) (context.Context, context.CancelFunc) { return nil, nil },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, Config{})
			await(t, l, func(ctx context.Context) error {
				sub, cancel := derive(ctx)
				if sub == nil {
					sub, cancel = l.Timeout(ctx, time.Hour)
				}
				l.Go(ctx, func(ctx context.Context) {
					require.NoError(t, l.Sleep(ctx, time.Second))
					cancel()
				})
				err := silence(sub, l)
				require.ErrorIs(t, err, context.Canceled)
				require.Equal(t, time.Second, time.Duration(l.Now()))
				return nil
			})
			require.Empty(t, l.watches, "nobody is watched any more")
		})
	}
	t.Run("deadline of the parent", func(t *testing.T) {
		l := newLoop(t, Config{})
		await(t, l, func(ctx context.Context) error {
			ctx, cancel := l.Timeout(ctx, time.Second)
			defer cancel()
			sub, cancelSub := context.WithCancel(ctx)
			defer cancelSub()
			err := silence(sub, l)
			require.ErrorIs(t, err, context.DeadlineExceeded)
			require.Equal(t, time.Second, time.Duration(l.Now()))
			return nil
		})
	})
}

func TestWorkers(t *testing.T) {
	l := newLoop(t, Config{})
	errNo := errors.New("no")
	l.Workers(3, func(ctx context.Context, worker int, op *history.Op) error {
		switch worker {
		case 0:
			op.Out = op.Arg + 1
			return l.Sleep(ctx, 2*time.Millisecond)
		case 1:
			return errNo
		}
		return silence(ctx, l)
	})
	ops := make([]history.Op, 3)
	ops[0].Arg = 41
	for i := range ops {
		l.Invoke(i, 5*time.Millisecond, &ops[i])
	}
	wait := func(until time.Duration) []harness.Completion {
		c, err := l.Wait(bg, int64(until), nil)
		require.NoError(t, err)
		return c
	}
	ms := time.Millisecond
	require.Equal(t, []harness.Completion{{Worker: 1, Op: &ops[1], Err: errNo}}, wait(time.Second))
	require.Empty(t, wait(ms))
	require.Equal(t, ms, time.Duration(l.Now()), "Wait returned at its time")
	require.Equal(t, []harness.Completion{{Worker: 0, Op: &ops[0], At: int64(2 * ms)}}, wait(time.Second))
	require.EqualValues(t, 42, ops[0].Out)
	require.Equal(t, []harness.Completion{{Worker: 2, Op: &ops[2], Err: context.DeadlineExceeded, At: int64(5 * ms)}}, wait(time.Second))
	require.Empty(t, wait(time.Second), "nothing happens, but time passes")
	require.Equal(t, time.Second, time.Duration(l.Now()))
	_, err := l.Wait(bg, never, nil)
	require.ErrorContains(t, err, "deadlock")
}

func TestInvokeMisuse(t *testing.T) {
	var op history.Op
	for want, misuse := range map[string]func(l *Loop){
		"worker 2: there are only 2": func(l *Loop) { l.Invoke(2, 0, &op) },
		"without an operation":       func(l *Loop) { l.Invoke(0, 0, nil) },
		"has an operation in flight": func(l *Loop) { l.Invoke(0, 0, &op); l.Invoke(0, 0, &op) },
		"Workers was called twice":   func(l *Loop) { l.Workers(2, nil) },
		"Wait was called from task: only": func(l *Loop) {
			require.Error(t, l.Await(bg, func(ctx context.Context) error { _, err := l.Wait(ctx, 1, nil); l.Fail(err); return err }))
		},
	} {
		l := newLoop(t, Config{})
		l.Workers(2, func(context.Context, int, *history.Op) error { return nil })
		misuse(l)
		_, err := l.Wait(bg, 1, nil)
		require.ErrorContains(t, err, want)
	}
}

func TestDeadlock(t *testing.T) {
	l := newLoop(t, Config{Seed: 12})
	err := l.Await(bg, func(ctx context.Context) error {
		return silence(ctx, l)
	})
	require.ErrorContains(t, err, "deadlock: a task is waiting for an answer")
	require.ErrorContains(t, err, "seed 12")
	require.Empty(t, l.tasks, "the task was ended")
	pass(t, l, time.Second) // the loop is as good as before
}

func TestAwaitLimit(t *testing.T) {
	l := newLoop(t, Config{MaxAwait: time.Minute})
	tick(l, time.Second)
	err := l.Await(bg, func(ctx context.Context) error {
		return silence(ctx, l)
	})
	require.ErrorContains(t, err, "did not return within 1m0s")
	require.Equal(t, time.Minute, time.Duration(l.Now()))
	require.Empty(t, l.tasks)
}

// Events that keep their instant busy for ever must not hang the run.
func TestTimeStandsStill(t *testing.T) {
	l := newLoop(t, Config{})
	tick(l, 0)
	_, err := l.Wait(bg, 1, nil)
	require.ErrorContains(t, err, "without time advancing")
}

// Nor must a client that tries again for ever under a context that is done.
func TestTaskIgnoresItsContext(t *testing.T) {
	l := newLoop(t, Config{Seed: 3})
	stubborn := func(ctx context.Context) error {
		ctx, cancel := l.Timeout(ctx, time.Second)
		defer cancel()
		for {
			if err := silence(ctx, l); err == nil {
				return nil
			}
		}
	}
	require.ErrorContains(t, l.Await(bg, stubborn), "keeps calling the world after its context is done")
}

func TestPanics(t *testing.T) {
	l := newLoop(t, Config{Seed: 9})
	err := l.Await(bg, func(context.Context) error { panic("client bug") })
	require.ErrorContains(t, err, "task panicked: client bug")
	require.ErrorContains(t, err, "seed 9")

	l = newLoop(t, Config{})
	l.Workers(1, func(context.Context, int, *history.Op) error { panic("worker bug") })
	l.Invoke(0, 0, new(history.Op))
	_, err = l.Wait(bg, 1, nil)
	require.ErrorContains(t, err, "worker 0 panicked: worker bug")
}

// Ctrl-C comes from outside, in real time.
func TestInterrupt(t *testing.T) {
	l := newLoop(t, Config{})
	tick(l, time.Second)
	ctx, cancel := context.WithCancel(bg)
	ended := 0
	l.Go(ctx, func(ctx context.Context) {
		require.ErrorIs(t, l.Sleep(ctx, 1000*time.Hour), context.Canceled)
		ended++
	})
	l.Workers(1, func(ctx context.Context, _ int, _ *history.Op) error {
		return silence(ctx, l)
	})
	l.Invoke(0, 0, new(history.Op))
	l.Go(bg, func(ctx context.Context) { require.NoError(t, l.Sleep(ctx, time.Hour)); cancel() })
	_, err := l.Wait(ctx, never, nil)
	require.ErrorIs(t, err, context.Canceled)
	require.Less(t, l.Now(), int64(2*time.Hour))
	_, err = l.Wait(ctx, never, nil)
	require.ErrorIs(t, err, context.Canceled)
	require.ErrorIs(t, l.Await(ctx, func(context.Context) error { panic("must not run") }), context.Canceled)

	// The runner goes on with another context, to heal.
	pass(t, l, time.Second)
	require.Equal(t, 1, ended)

	ctx, cancel = context.WithCancel(bg)
	err = l.Await(ctx, func(ctx context.Context) error {
		l.Go(bg, func(ctx context.Context) { cancel() })
		err := silence(ctx, l)
		ended++
		return err
	})
	require.ErrorIs(t, err, context.Canceled)
	require.Equal(t, 2, ended, "the task came to its end")
}

func TestCloseFromTask(t *testing.T) {
	l := newLoop(t, Config{})
	ended := false
	l.Go(bg, func(ctx context.Context) {
		err := silence(ctx, l)
		require.Error(t, err)
		ended = true
	})
	require.NoError(t, l.Await(bg, func(ctx context.Context) error {
		require.NoError(t, l.Sleep(ctx, time.Second))
		l.Close()
		return nil
	}))
	require.True(t, ended)
	require.Empty(t, l.tasks)
}

// A test that gives up inside of a task (t.FailNow) ends it with
// runtime.Goexit; the loop can still be closed.
func TestGoexitInTask(t *testing.T) {
	l := newLoop(t, Config{})
	l.Go(bg, func(ctx context.Context) { _ = l.Sleep(ctx, time.Hour) })
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = l.Await(bg, func(ctx context.Context) error {
			_ = l.Sleep(ctx, time.Second)
			runtime.Goexit()
			return nil
		})
		t.Error("Await returned")
	}()
	<-done
	l.Close()
	require.Empty(t, l.tasks)
}

func TestDataTypeDoesNotChangeScheduling(t *testing.T) {
	l := newLoop(t, Config{})
	await(t, l, func(ctx context.Context) error {
		typed := harness.WithDataType(harness.WithDataType(ctx, harness.TypeList), harness.TypeSet)
		require.Same(t, ctx, l.adopt(typed))
		child, cancel := l.Timeout(typed, time.Second)
		defer cancel()
		require.Equal(t, harness.TypeSet, harness.DataTypeOf(child))
		return nil
	})
}
