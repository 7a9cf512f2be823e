package harness

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// dispatch starts the episodes in order, each when the nodes that earlier ones restarted are ready.
// A wait delays all later episodes and the end of the phase by as much, so the plan keeps its shape.
//
// Only the start of a fault waits, never its healing. A node that needs another fault to be healed
// before it can become ready therefore causes no deadlock.
func (r *run) dispatch(ctx context.Context, begin int64, launch func(episode int, late int64)) {
	order := make([]int, len(r.test.Faults))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(r.test.Faults[i].At, r.test.Faults[j].At) })
	var pending []int    // started, and may restart nodes
	var extensible []int // started, and may outlast their plan
	checkFrom := func(calm time.Duration) {
		if r.sleepUntil(ctx, begin+r.faults.late.Load()+int64(calm)) == nil {
			extensible, pending = r.awaitExtended(ctx, begin, calm, extensible), nil
			r.checkQuietly(ctx, begin, calm)
		}
	}
	for _, i := range order {
		e := r.test.Faults[i]
		if calm, ok := r.calmFrom(); ok && calm < e.At && !e.Eager {
			checkFrom(calm)
		}
		if r.sleepUntil(ctx, begin+r.faults.late.Load()+int64(e.At)) != nil {
			return
		}
		extensible = r.awaitExtended(ctx, begin, e.At, extensible)
		if !e.Eager {
			pending = r.holdAt(ctx, begin, e.At, pending)
		}
		if ctx.Err() != nil || r.ready.timedOut.Load() || r.quiet.missed.Load() {
			return
		}
		if r.overdue() {
			return
		}
		launch(i, r.faults.late.Load())
		if r.test.Quiet != nil && !atBoot(e) {
			r.quiet.unchecked = append(r.quiet.unchecked, i)
		}
		if r.extends(e) && !atBoot(e) {
			extensible = append(extensible, i)
		}
		if mayRestart(e.Fault) {
			pending = append(pending, i)
		}
	}
	if calm, ok := r.calmFrom(); ok {
		checkFrom(calm)
	}
	if r.sleepUntil(ctx, begin+r.faults.late.Load()+int64(r.test.During)) == nil {
		r.awaitExtended(ctx, begin, r.test.During, extensible)
		r.holdAt(ctx, begin, r.test.During, pending)
	}
}

// holdAt suspends the plan at an offset into the fault phase, until the pending episodes that were planned to end by
// then have ended and their nodes are ready. It returns the other pending episodes.
//
// At least half of the planned gap after an episode is kept after its nodes are ready. Otherwise a
// system that starts slowly would never serve between two faults.
func (r *run) holdAt(ctx context.Context, begin int64, at time.Duration, pending []int) (rest []int) {
	due := begin + r.faults.late.Load() + int64(at)
	r.faults.heldSince.Store(due)
	defer r.faults.heldSince.Store(history.Never)
	until := due
	for _, j := range pending {
		e, state := r.test.Faults[j], &r.faults.episodes[j]
		gap := at - min(e.At+e.For, r.test.During)
		if gap < 0 {
			rest = append(rest, j)
			continue
		}
		for !state.done.Load() {
			if r.world.Sleep(ctx, time.Duration(overPoll)) != nil {
				return nil
			}
			until = max(until, r.now())
		}
		if ready := state.readyAt.Load(); ready > 0 && !r.ready.timedOut.Load() {
			until = max(until, ready+int64(gap/2))
		}
	}
	r.faults.heldSince.Store(history.Never)
	r.faults.late.Add(until - due)
	_ = r.sleepUntil(ctx, until) // the caller checks ctx
	return rest
}

// lateness returns how far the fault phase is behind its plan, including the current wait.
func (f *faults) lateness(now int64) time.Duration {
	return time.Duration(f.late.Load() + max(0, now-f.heldSince.Load()))
}
