package harness

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// StopOn selects the violations that abort a simulated run. Looking for them changes nothing before that.
type StopOn struct {
	// Crash is a crash that no fault excuses, Log a line that matches [LogPatterns.Never], Invariant a
	// conflict of facts, and Assertion a failed assertion that must always hold.
	Crash, Log, Invariant, Assertion bool
}

// stopping decides whether a run ends early, and records why. The goroutine of Run owns it.
type stopping struct {
	*env
	episodes   *episodeList
	delay      *planDelay
	crashes    *crashLog
	ready      *readiness
	progress   *progress
	invariants *invariantMonitor
	outage     *outage
	quiet      *quiet
	rejections *rejections

	stopped bool   // see Result.Stopped
	reason  string // see Account.EndedEarly
	aborted *Abort // see Account.Aborted

	looked          int64  // when abortIfDue last looked for a violation
	lookedWhileHeld int64  // when giveUp did
	reviewed        uint64 // operations that Options.Review has seen
}

// due looks for a reason to end the load, and reports whether there is one.
func (st *stopping) due(ctx context.Context) bool {
	if !st.stopped {
		st.stopped = st.reached(st.test.Cutoff.Load) || st.quiet.missed.Load() ||
			st.giveUp(st.now()) || st.abortIfDue(ctx) || st.abortIfRejected(ctx)
	}
	return st.stopped
}

// noteMissedWait ends the load if a quiet check has missed its bound.
func (st *stopping) noteMissedWait() { st.stopped = st.stopped || st.quiet.missed.Load() }

// abortPatience is how long an aborted simulation waits for its faults to heal. Nothing outlives its world.
const abortPatience = 5 * time.Second

// abortIfDue aborts the run if it has a violation of [Test.StopOn], or has exceeded the limit of [Test.Brief].
func (st *stopping) abortIfDue(ctx context.Context) bool {
	now, on := st.now(), st.test.StopOn
	if on == (StopOn{}) && !st.test.Brief || now-st.looked < tick {
		return false
	}
	st.looked = now
	switch {
	case on.Crash && st.crashedInexcusably(ctx):
		st.abort("a node crashed")
		st.aborted.Crashed = true
	case on.Log && st.opts.Logs.forbidden():
		st.abort("a node logged a forbidden line")
	case on.Invariant && st.invariants.broken():
		st.abort("an invariant was broken")
	case on.Assertion && failsAssertion(ctx, st.world):
		st.abort("an assertion failed")
	case st.test.Brief:
		st.abortIfStuck(now)
	}
	return st.aborted != nil
}

// abortIfRejected aborts a run whose requests the cluster rejects. Crashes are left to the checkers.
func (st *stopping) abortIfRejected(ctx context.Context) bool {
	if !st.rejections.overdue(st.progress.phase) {
		return false
	}
	text, certain := st.rejections.diagnosis()
	if !certain {
		return false
	}
	st.rejections.cleared = true
	crashes, _ := st.crashes.all(ctx) // the run manifest reports the error
	if len(crashes) == 0 {
		st.abort(text)
	}
	return st.aborted != nil
}

func (st *stopping) abort(reason string) {
	st.reason, st.aborted = reason, &Abort{Phase: st.progress.phase, At: st.now()}
}

// crashedInexcusably reports whether a crash has no excuse and cannot get one. A total outage or a membership
// change excuses exits only when it ends.
func (st *stopping) crashedInexcusably(ctx context.Context) bool {
	crashes, _ := st.crashes.all(ctx) // the run manifest reports the error
	return slices.ContainsFunc(crashes, func(c Crash) bool {
		return !c.Excused() && (panicked(c) || !st.mayExcuseExits())
	})
}

func (st *stopping) mayExcuseExits() bool {
	return st.outage.mayBeOpen() || slices.ContainsFunc(st.episodes.all(), func(e *episode) bool {
		_, changes := e.Fault.(Reconfiguration)
		return changes && e.begun() && !e.ended.Load()
	})
}

// forbidden reports whether a line has matched a forbidden pattern. w may be nil.
func (w *LogWatch) forbidden() bool {
	return w != nil && slices.ContainsFunc(w.matches[:w.never], func(m LogMatches) bool { return m.Lines > 0 })
}

// failsAssertion ignores unreachable assertions, which a disk fault may excuse; see [Assertion.DiskError].
func failsAssertion(ctx context.Context, w World) bool {
	s := assertionsOf(ctx, w)
	return s != nil && slices.ContainsFunc(s.All, func(a Assertion) bool {
		return a.Violated() && a.Kind != AssertUnreachable
	})
}

// abortIfStuck aborts the run if a fault has outlasted its plan by two steps that timed out. Its healing
// would then be unverified, which leaves every liveness claim undecided.
func (st *stopping) abortIfStuck(now int64) {
	limit := 2 * st.startLimit()
	for _, e := range st.episodes.all() {
		if due := e.due.Load(); due > 0 && !e.ended.Load() && now-due > int64(limit) {
			st.abort(fmt.Sprintf("the fault %s was not healed within %s of its planned end",
				e.Fault.Kind(), textfmt.Span(limit)))
			return
		}
	}
}

// observe passes a recorded event to Options.Observe, and calls Options.Review when a review is due.
func (st *stopping) observe(s *slot, done bool, invoked uint64) {
	running := !st.stopped
	if st.opts.Observe != nil && st.opts.Observe(&history.Event{ID: s.id, Done: done, Op: s.op, Txn: s.txn}) {
		st.stopped = true
	}
	if st.opts.Review != nil && done && !st.stopped && invoked > st.reviewed+st.reviewed/4 {
		st.reviewed, st.stopped = invoked, st.opts.Review(st.rec.SoFar())
	}
	if running && st.stopped && st.test.Brief {
		st.reason = "the history had a violation"
	}
}

// noteAbort records the point of the run's first error.
func (st *stopping) noteAbort(err error) {
	if err != nil && st.aborted == nil {
		st.aborted = &Abort{Phase: st.progress.phase, At: st.now()}
	}
}
