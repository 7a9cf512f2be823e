package harness

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// Observed is a World that can be inspected without advancing or affecting it.
type Observed interface {
	// Observe calls f at the current instant. f must not block.
	Observe(ctx context.Context, f func(ctx context.Context) error) error
}

// Executor provides time and concurrency to the runner. In a simulated world it is an event queue
// on virtual time, and tasks are coroutines that run one at a time. In other worlds it uses the
// monotonic clock and goroutines.
//
// Only the runner calls Invoke and Wait, from one goroutine.
type Executor interface {
	// Now returns the nanoseconds since the world's clock started. It never decreases.
	Now() int64
	// Cooperative reports whether workers and tasks run one at a time. If so, one that blocks
	// outside the world's methods stops the whole world, including its clock.
	Cooperative() bool
	// Workers prepares n workers, each of which calls do for its invocations, one at a time. It is
	// called once.
	Workers(n int, do func(ctx context.Context, worker int, op *history.Op) error)
	// Invoke passes an operation to an idle worker and returns immediately. The executor owns op
	// until Wait returns it.
	Invoke(worker int, timeout time.Duration, op *history.Op)
	// Wait blocks until an operation completes or the time reaches until, and appends all
	// completions so far to buf. It returns early with an error when ctx is done.
	Wait(ctx context.Context, until int64, buf []Completion) ([]Completion, error)
	// Go starts a task. Its context carries the task, and is done when the
	// world is closed or ctx is.
	Go(ctx context.Context, f func(ctx context.Context))
	// All runs f for 0 to n-1 as concurrent tasks, waits for them, and joins their errors.
	All(ctx context.Context, n int, f func(ctx context.Context, i int) error) error
	// Sleep blocks the calling task. It returns ctx's error if ctx is done
	// first.
	Sleep(ctx context.Context, d time.Duration) error
	// Timeout derives a context that is done after d on the world's clock.
	Timeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc)
	// Await runs the world until f, called as a task, returns. The runner
	// uses it for everything that is not an operation.
	Await(ctx context.Context, f func(ctx context.Context) error) error
}

// Completion is a completed operation.
type Completion struct {
	Worker int
	Op     *history.Op // with Out set if the function has an output
	Err    error       // see Client.Invoke
	At     int64       // when the client received the response, in nanoseconds
}

// A HistoryClock is a World that needs to convert between its own clock and the history's.
type HistoryClock interface {
	World
	// StartHistory is called by [Run] with the world's time at the history's time 0.
	StartHistory(at int64)
}

// A Forker is a World that can run a [Test] with Forks. Both simulated worlds are Forkers.
type Forker interface {
	World
	// Fork makes every random stream of the world draw from seed, from the world's time at on.
	Fork(at int64, seed uint64)
}
