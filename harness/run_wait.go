package harness

import (
	"cmp"
	"context"
	"time"
)

// polling is the timing of a wait. The zero value checks the condition every [overPoll].
//
// Each pause is an event of a simulation, and its end is when the next fault begins or the load resumes. A caller's
// timing therefore cannot change without changing the histories of stored runs.
type polling struct {
	every      time.Duration // the first pause
	slowest    time.Duration // if above every, each pause is a quarter longer than the previous one, up to this
	afterPause func()        // if not nil, it is called after each pause, before the condition is checked
}

// waitFor blocks the calling task until done reports true, and does not pause if that is so at once. It returns an
// error if ctx or the world ends first. A caller with a deadline includes it in done.
//
// The waits for service share this loop, but not their conditions, because they need different evidence:
//
//   - A step needs one acknowledged write at any node, since others may still be faulty; see [stepper.awaitService].
//   - A quiet check needs an operation at every member, since it can break a claim; see [quiet.awaitService].
//   - A failover needs a write that the deposed leader did not serve; see [leaders.complete].
//   - The timetable needs only that restarted nodes are ready, since a store may not serve under the faults that
//     remain; see [timetable.holdAt].
func (e *env) waitFor(ctx context.Context, p polling, done func() bool) error {
	pause := cmp.Or(p.every, time.Duration(overPoll))
	for !done() {
		if err := e.world.Sleep(ctx, pause); err != nil {
			return err
		}
		if p.afterPause != nil {
			p.afterPause()
		}
		pause = max(pause, min(pause*5/4, p.slowest))
	}
	return nil
}
