package harness

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// timetable begins the episodes at their planned times. Each episode has its own task, so healing never waits for an
// unrelated fault. The start of an episode may wait; see [timetable.before].
type timetable struct {
	*env
	episodes *episodeList
	delay    *planDelay
	bursts   *bursts
	ready    *readiness
	leaders  *leaders
	faults   *injector
	quiet    *quiet

	origin    int64      // when the fault phase began
	mayBeLate bool       // the plan waits for readiness, extended faults or quiet checks
	unchecked []*episode // launched since the last quiet check; only the task of dispatch uses it
}

// begin starts the episodes; their times count from origin.
func (t *timetable) begin(ctx context.Context, origin int64) {
	ctx = t.faults.open(ctx, origin)
	plan := t.episodes.all()
	t.origin = origin
	t.mayBeLate = t.ready.checker != nil || t.test.Quiet != nil || slices.ContainsFunc(plan, t.leaders.extends)
	if !t.mayBeLate || len(plan) == 0 {
		for _, e := range plan {
			t.launch(ctx, e, 0)
		}
		return
	}
	t.faults.spawn(ctx, func(task context.Context) {
		// The context of a task may end with the task, and an episode may outlast this one.
		t.dispatch(task, func(e *episode, late int64) { t.launch(ctx, e, late) })
	})
}

// pending returns [gen.Context.FaultsPending].
func (t *timetable) pending() bool { return t.mayBeLate && !t.faults.over() }

// timeOf converts an offset into the fault phase to the history's clock, given the delay so far.
func (t *timetable) timeOf(at time.Duration) int64 { return t.origin + t.delay.late.Load() + int64(at) }

// launch starts the task of an episode, delayed by late nanoseconds.
func (t *timetable) launch(ctx context.Context, e *episode, late int64) {
	if atBoot(e) {
		return
	}
	before, origin := t.before(e), t.origin+late
	e.late.Store(&late)
	t.faults.spawn(ctx, func(ctx context.Context) {
		defer e.finish()
		if t.awaitTurn(ctx, origin+int64(e.At), before) != nil {
			return // the run ended before it began
		}
		if t.faults.begin(ctx, e, origin) {
			t.faults.apply(ctx, e)
			t.faults.hold(ctx, e)
			t.faults.verifyInForce(ctx, e)
			t.faults.heal(ctx, e)
		}
		t.bursts.begin(t.now())
		t.faults.rejoin(ctx, e)
	})
}

// awaitTurn waits for the time at, for the end of some episodes, and for the lead of a burst.
func (t *timetable) awaitTurn(ctx context.Context, at int64, before []*episode) error {
	if err := t.sleepUntil(ctx, at); err != nil {
		return err
	}
	for _, e := range before {
		if err := t.waitFor(ctx, polling{}, e.ended.Load); err != nil {
			return err
		}
	}
	return t.burstBeforeFault(ctx)
}

// before returns the episodes that must end before e begins: those that were planned to end by then and would
// interfere with it. They may overrun, because healing time depends on the machine, and the duration of a membership
// change depends on the other faults.
func (t *timetable) before(e *episode) (all []*episode) {
	for _, other := range t.episodes.all() {
		if other.At+other.For <= e.At && (e.Waits || mayClash(other.Episode, e.Episode)) {
			all = append(all, other)
		}
	}
	return all
}

// dispatch starts the episodes in order, each when the nodes that earlier ones restarted are ready.
// A wait delays all later episodes and the end of the phase by as much, so the plan keeps its shape.
//
// Only the start of a fault waits, never its healing. A node that needs another fault to be healed
// before it can become ready therefore causes no deadlock.
func (t *timetable) dispatch(ctx context.Context, launch func(e *episode, late int64)) {
	order := slices.Clone(t.episodes.all())
	slices.SortStableFunc(order, func(a, b *episode) int { return cmp.Compare(a.At, b.At) })
	var pending []*episode    // started, and may restart nodes
	var extensible []*episode // started, and may outlast their plan
	checkFrom := func(calm time.Duration) {
		if t.sleepUntil(ctx, t.timeOf(calm)) == nil {
			extensible, pending = t.awaitExtended(ctx, calm, extensible), nil
			t.checkQuietly(ctx, calm)
		}
	}
	for _, e := range order {
		if calm, ok := t.calmFrom(); ok && calm < e.At && !e.Eager {
			checkFrom(calm)
		}
		if t.sleepUntil(ctx, t.timeOf(e.At)) != nil {
			return
		}
		extensible = t.awaitExtended(ctx, e.At, extensible)
		if !e.Eager {
			pending = t.holdAt(ctx, e.At, pending)
		}
		if ctx.Err() != nil || t.ready.timedOut.Load() || t.quiet.missed.Load() || t.overdue() {
			return
		}
		launch(e, t.delay.late.Load())
		if t.test.Quiet != nil && !atBoot(e) {
			t.unchecked = append(t.unchecked, e)
		}
		if t.leaders.extends(e) && !atBoot(e) {
			extensible = append(extensible, e)
		}
		if mayRestart(e.Fault) {
			pending = append(pending, e)
		}
	}
	if calm, ok := t.calmFrom(); ok {
		checkFrom(calm)
	}
	if t.sleepUntil(ctx, t.timeOf(t.test.During)) == nil {
		t.awaitExtended(ctx, t.test.During, extensible)
		t.holdAt(ctx, t.test.During, pending)
	}
}

// holdAt suspends the plan at an offset into the fault phase, until the pending episodes that were planned to end by
// then have ended and their nodes are ready. It returns the other pending episodes.
//
// At least half of the planned gap after an episode is kept after its nodes are ready. Otherwise a
// system that starts slowly would never serve between two faults.
func (t *timetable) holdAt(ctx context.Context, at time.Duration, pending []*episode) (rest []*episode) {
	due := t.timeOf(at)
	t.delay.heldSince.Store(due)
	defer t.delay.heldSince.Store(history.Never)

	until := due
	postpone := func() { until = max(until, t.now()) }
	for _, e := range pending {
		gap := at - e.plannedEnd()
		if gap < 0 {
			rest = append(rest, e)
			continue
		}
		if t.waitFor(ctx, polling{afterPause: postpone}, e.done.Load) != nil {
			return nil
		}
		if ready := e.readyAt.Load(); ready > 0 && !t.ready.timedOut.Load() {
			until = max(until, ready+int64(gap/2))
		}
	}

	t.delay.heldSince.Store(history.Never)
	t.delay.late.Add(until - due)
	_ = t.sleepUntil(ctx, until) // the caller checks ctx
	return rest
}

// awaitExtended suspends the plan at an offset into the fault phase, until the extensible episodes that were planned
// to end by then are being healed. It postpones the plan by their extensions, and returns the other episodes.
func (t *timetable) awaitExtended(ctx context.Context, at time.Duration, episodes []*episode) (rest []*episode) {
	late := &t.delay.late
	// The plan is postponed until the end of the next pause, since the fault may last that long.
	postpone := func() { late.Store(max(late.Load(), t.now()+int64(holdPoll)-t.origin-int64(at))) }
	for _, e := range episodes {
		if e.plannedEnd() > at {
			rest = append(rest, e)
			continue
		}
		_ = t.waitFor(ctx, polling{every: holdPoll, afterPause: postpone}, func() bool {
			return e.released.Load() || e.ended.Load()
		})
		late.Store(max(late.Load(), *e.late.Load()+e.extended.Load()))
	}

	_ = t.sleepUntil(ctx, t.timeOf(at)) // the caller checks ctx
	return rest
}

// calmFrom returns the offset into the fault phase at which the unchecked episodes are planned to have ended. It
// reports false if there are none.
func (t *timetable) calmFrom() (at time.Duration, ok bool) {
	for _, e := range t.unchecked {
		at = max(at, e.plannedEnd())
	}
	return at, len(t.unchecked) > 0
}

// checkQuietly waits for the unchecked episodes to end, performs a quiet check, and postpones the plan by its length.
func (t *timetable) checkQuietly(ctx context.Context, at time.Duration) {
	episodes := t.unchecked
	t.unchecked = nil
	t.holdAt(ctx, at, episodes)
	began := slices.ContainsFunc(episodes, (*episode).begun)
	if ctx.Err() != nil || !began || t.ready.timedOut.Load() {
		return
	}
	t.quiet.check(ctx)
}

// overdue reports whether waits have delayed the fault phase of a brief run so much that no further fault begins.
func (t *timetable) overdue() bool {
	return t.test.Brief && t.delay.late.Load() > int64(max(t.test.During, t.test.RecoverWithin))
}

// planDelay is how far waits have postponed the timetable.
type planDelay struct {
	late      atomic.Int64 // the sum of the waits that have ended
	heldSince atomic.Int64 // when the present wait began; history.Never: there is none
}

func newPlanDelay() *planDelay {
	d := new(planDelay)
	d.heldSince.Store(history.Never)
	return d
}

// at returns how far the fault phase is behind its plan, including the current wait.
func (d *planDelay) at(now int64) time.Duration {
	return time.Duration(d.late.Load() + max(0, now-d.heldSince.Load()))
}

// burstBeforeFault starts a burst, and returns when the fault is due.
func (t *timetable) burstBeforeFault(ctx context.Context) error {
	if !t.bursts.enabled() {
		return nil
	}
	t.bursts.begin(t.now())
	return t.world.Sleep(ctx, burstLead)
}
