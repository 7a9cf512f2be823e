package harness

import (
	"context"
	"time"
)

// A Triggered is a Fault that begins when something happens in the world. Its episode is the window in
// which it is armed. The history records the fault that Await returns, and only from then on.
type Triggered interface {
	Fault
	// Await waits for the trigger for at most the window, and returns the resulting fault and its length.
	// Its lease has to exceed that length by the margin. If nothing triggered the fault, the proofs of
	// the result return an error that wraps [ErrIdle].
	Await(ctx context.Context, w World, window, margin time.Duration) (Fault, time.Duration)
}

// awaitTrigger arms the fault of episode i, and returns the episode that results.
func (r *run) awaitTrigger(ctx context.Context, i int, t Triggered, begin int64) Episode {
	e := r.test.Faults[i]
	if cutoff := r.test.Cutoff.Faults; cutoff > 0 { // a shorter window would change what happens before it
		var cancel context.CancelFunc
		ctx, cancel = r.world.Timeout(ctx, cutoff-time.Duration(r.now()))
		defer cancel()
	}
	e.Fault, e.For = t.Await(ctx, r.world, min(e.For, r.test.During-e.At), r.opts.LeaseMargin)
	e.At = time.Duration(r.now() - begin)
	r.faults.episodes[i].triggered.Store(&e)
	return e
}
