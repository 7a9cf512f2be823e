package script

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing/synctest"
	"time"

	"github.com/assay-chaos/assay/harness"
)

// A call is a request of one of the script's goroutines.
type call struct {
	what string
	step harness.Step
	// prepare, if not nil, completes the step when it begins. Values are numbered then, in a deterministic order.
	prepare func(*harness.Step)

	where     string
	goroutine int
	done      chan struct{} // closed when the following fields are set

	ok     bool
	result harness.StepResult
	number int // of a fault or of a client
}

// changesFaults reports whether a call must not overlap another such call, whose verification it would disturb.
func (c *call) changesFaults() bool {
	return c.step.Kind != harness.StepOperation && c.step.Kind != harness.StepLeader
}

// scheduler passes the calls to the run. While any is pending, it lets the world run for up to a millisecond at a
// time, so a goroutine's call may begin that much late.
type scheduler struct {
	*Session
	pending  map[int]*call // by Step.Call
	started  int
	injected int
	clients  int
}

// serve performs calls until the script has returned, a step has failed, or the run is over.
func (k *scheduler) serve(returned <-chan struct{}) {
	defer k.abandon()
	for ok := true; ok; {
		if len(k.pending) == 0 && !k.hasQueued() {
			select {
			case <-k.called:
			case <-returned:
				return
			}
		}
		if k.simulated {
			synctest.Wait() // for all calls of this instant
		}
		if c := k.next(); c != nil {
			ok = k.start(c)
		} else if len(k.pending) > 0 {
			ok = k.await()
		}
	}
}

func (k *scheduler) hasQueued() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.queue) > 0
}

// next takes a call that can begin from the queue, or returns nil. In a simulation, the order in which goroutines
// happened to run must not matter.
func (k *scheduler) next() *call {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.simulated {
		slices.SortFunc(k.queue, func(a, b *call) int {
			return cmp.Or(cmp.Compare(a.what, b.what), cmp.Compare(a.where, b.where), cmp.Compare(a.goroutine, b.goroutine))
		})
	}
	busy := slices.ContainsFunc(slices.Collect(maps.Values(k.pending)), (*call).changesFaults)
	at := slices.IndexFunc(k.queue, func(c *call) bool { return !busy || !c.changesFaults() })
	if at < 0 {
		return nil
	}
	c := k.queue[at]
	k.queue = slices.Delete(k.queue, at, at+1)
	return c
}

// exchange sends a step and returns its result, unless the run is over.
func (k *scheduler) exchange(step harness.Step) (result harness.StepResult, ok bool) {
	k.send(step)
	select {
	case result = <-k.results:
	case <-k.closed:
		return result, false
	}
	if k.simulated {
		time.Sleep(time.Until(k.began.Add(result.At)))
	}
	return result, true
}

// start begins a call, and reports whether the script can continue.
func (k *scheduler) start(c *call) bool {
	if c.prepare != nil {
		c.prepare(&c.step)
	}
	k.started++
	k.pending[k.started] = c
	switch c.step.Kind {
	case harness.StepInject:
		c.number = k.injected
		k.injected++
	case harness.StepConnect:
		k.clients++
		c.number = k.clients
	}
	immediate := c.step.Kind == harness.StepConnect
	if !immediate {
		c.step.Call = k.started
	}
	result, ok := k.exchange(c.step)
	if ok && (immediate || result.Err != nil) {
		return k.finish(k.started, result)
	}
	return ok
}

// await lets the world run, and reports whether the script can continue.
func (k *scheduler) await() bool {
	result, ok := k.exchange(harness.Step{Kind: harness.StepWait})
	if ok && result.Call > 0 {
		return k.finish(result.Call, result)
	}
	return ok
}

// finish returns a result to its goroutine, and reports whether the step succeeded.
func (k *scheduler) finish(number int, result harness.StepResult) bool {
	c := k.pending[number]
	if result.Err != nil {
		k.noteFailure(fmt.Errorf("%s: %s: %w", c.where, c.what, result.Err))
		return false
	}
	delete(k.pending, number)
	k.mu.Lock()
	k.calls.add(c.where + ": " + c.what + k.describe(c.step, result))
	k.mu.Unlock()
	c.ok, c.result = true, result
	close(c.done)
	return true
}

// abandon ends the goroutines whose calls have no result, and those that call later.
func (k *scheduler) abandon() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.ended = true
	for _, c := range slices.AppendSeq(k.queue, maps.Values(k.pending)) {
		close(c.done)
	}
}
