package harness

import (
	"context"
	"iter"
	"slices"
	"time"
)

// A call is a concurrent [Step]. It is a coroutine of the goroutine of Run, and yields where another step would wait.
type call struct {
	waiting wait
	yield   func(wait) bool
	resume  func() (wait, bool)
}

// A wait is over when a time has passed and a condition, if there is one, holds.
type wait struct {
	end  int64
	done func() bool
}

func (w wait) over(now int64) bool { return now >= w.end && (w.done == nil || w.done()) }

// callPoll divides the history's time into the intervals after which the waits of calls are examined. They are the
// same whether or not a script asks for results meanwhile, so that a replay can omit the waits that returned none.
const callPoll = int64(time.Millisecond)

func (d *director) nextPoll() int64 { return (d.now()/callPoll + 1) * callPoll }

// begin starts a concurrent step, and runs it until it first waits.
func (d *director) begin(ctx context.Context, step Step) {
	c := new(call)
	c.resume, _ = iter.Pull(func(yield func(wait) bool) { // resumeCalls runs it to its end
		c.yield = yield
		result := d.perform(ctx, step)
		result.Call = step.Call
		d.ended = append(d.ended, result)
	})
	d.calls = append(d.calls, c)
	d.resumeCalls()
}

// resumeCalls continues the calls whose waits are over, or all if the run is over.
func (d *director) resumeCalls() {
	d.calls = slices.DeleteFunc(d.calls, func(c *call) bool {
		active := true
		for active && (d.over() || c.waiting.over(d.now())) {
			d.current = c
			c.waiting, active = c.resume()
			d.current = nil
		}
		return !active
	})
}

// proceedWithCalls lets the world, the load and the calls run until a wait is over or no call is left.
func (d *director) proceedWithCalls(ctx context.Context, w wait) {
	for len(d.calls) > 0 && !w.over(d.now()) {
		now, wake := d.now(), d.nextPoll()
		for _, c := range d.calls {
			if c.waiting.end > now {
				wake = min(wake, c.waiting.end)
			}
		}
		if w.end > now {
			wake = min(wake, w.end)
		}
		if !d.over() && !d.stopping.due(ctx) {
			d.err = d.load.advance(ctx, now, wake)
		}
		d.resumeCalls()
	}
}

// awaitCall performs a [StepWait].
func (d *director) awaitCall(ctx context.Context) (result StepResult) {
	until := d.nextPoll()
	d.proceedWithCalls(ctx, wait{done: func() bool { return len(d.ended) > 0 || d.now() >= until }})
	if len(d.ended) > 0 {
		result, d.ended = d.ended[0], d.ended[1:]
	}
	return result
}
