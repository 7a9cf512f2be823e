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

// awaitTrigger arms the fault of an episode, and returns the episode that results.
func (in *injector) awaitTrigger(ctx context.Context, armed *episode, t Triggered, origin int64) Episode {
	e := armed.Episode
	if cutoff := in.test.Cutoff.Faults; cutoff > 0 { // a shorter window would change what happens before it
		var cancel context.CancelFunc
		ctx, cancel = in.world.Timeout(ctx, cutoff-time.Duration(in.now()))
		defer cancel()
	}
	window, margin := armed.length, in.opts.LeaseMargin
	if e.Step != nil {
		window += armed.window
		margin += in.longestStep(armed)
	}
	e.Fault, e.For = t.Await(ctx, in.world, window, margin)
	e.At = time.Duration(in.now() - origin)
	armed.triggered.Store(&e)
	return e
}
