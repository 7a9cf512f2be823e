package harness

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// This file ends a simulated run whose remainder would decide nothing; see [Test.StopOn] and [Test.Brief].

// StopOn selects the violations that abort a simulated run. Looking for them changes nothing before that.
type StopOn struct {
	// Crash is a crash that no fault excuses, Log a line that matches [LogPatterns.Never], Invariant a
	// conflict of facts, and Assertion a failed assertion that must always hold.
	Crash, Log, Invariant, Assertion bool
}

// stopping is the state of the search for a reason to abort.
type stopping struct {
	looked int64  // the time of the latest search
	reason string // see Account.EndedEarly
}

// abortPatience is how long an aborted simulation waits for its faults to heal. Nothing outlives its world.
const abortPatience = 5 * time.Second

// abortIfDue aborts the run if it has a violation of [Test.StopOn], or has exceeded the limit of [Test.Brief].
func (r *run) abortIfDue(ctx context.Context) bool {
	now, on := r.now(), r.test.StopOn
	if on == (StopOn{}) && !r.test.Brief || now-r.stopping.looked < tick {
		return false
	}
	r.stopping.looked = now
	switch {
	case on.Crash && r.crashedInexcusably(ctx):
		r.abort("a node crashed")
		r.aborted.Crashed = true
	case on.Log && r.opts.Logs.forbidden():
		r.abort("a node logged a forbidden line")
	case on.Invariant && slices.ContainsFunc(r.invariants, (*invariantWatch).conflicts):
		r.abort("an invariant was broken")
	case on.Assertion && failsAssertion(ctx, r.world):
		r.abort("an assertion failed")
	case r.test.Brief:
		r.abortIfStuck(now)
	}
	return r.aborted != nil
}

func (r *run) abort(reason string) {
	r.stopping.reason, r.aborted = reason, &Abort{Phase: r.progress.phase, At: r.now()}
}

// crashedInexcusably reports whether a crash has no excuse and cannot get one. A total outage or a membership
// change excuses exits only when it ends.
func (r *run) crashedInexcusably(ctx context.Context) bool {
	crashes, _ := r.crashes(ctx) // the run manifest reports the error
	return slices.ContainsFunc(crashes, func(c Crash) bool {
		return !c.Excused() && (panicked(c) || !r.mayExcuseExits())
	})
}

func (r *run) mayExcuseExits() (may bool) {
	r.outage.locked(func() { may = r.outage.open || r.outage.active > 0 })
	for i := range r.faults.episodes {
		_, changes := r.test.Faults[i].Fault.(Reconfiguration)
		may = may || changes && r.faults.ids[i].Load() != nil && !r.faults.episodes[i].ended.Load()
	}
	return may
}

// forbidden reports whether a line has matched a forbidden pattern. w may be nil.
func (w *LogWatch) forbidden() bool {
	return w != nil && slices.ContainsFunc(w.matches[:w.never], func(m LogMatches) bool { return m.Lines > 0 })
}

func (v *invariantWatch) conflicts() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.record.Conflict != nil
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
func (r *run) abortIfStuck(now int64) {
	limit := 2 * r.startLimit()
	for i := range r.faults.episodes {
		e := &r.faults.episodes[i]
		if due := e.due.Load(); due > 0 && !e.ended.Load() && now-due > int64(limit) {
			r.abort(fmt.Sprintf("the fault %s was not healed within %s of its planned end",
				r.test.Faults[i].Fault.Kind(), textfmt.Span(limit)))
			return
		}
	}
}

// overdue reports whether waits have delayed the fault phase of a brief run so much that no further fault begins.
func (r *run) overdue() bool {
	return r.test.Brief && r.faults.late.Load() > int64(max(r.test.During, r.test.RecoverWithin))
}

// abortIfUnrecovered aborts the run after its load if the system has certainly failed to recover. The replicas and
// the final reads would each take as long again to fail.
func (r *run) abortIfUnrecovered(ctx context.Context) {
	if r.opts.Unrecovered == nil || r.aborted != nil || !r.recovery.unserved && !r.quiet.missed.Load() {
		return
	}
	if r.opts.Unrecovered(r.rec.History(), r.account(ctx, false)) {
		r.abort("the system did not recover")
		r.aborted.Phase = PhaseSettle
	}
}

// lostForGood returns the members that have crashed and are down. Once all faults are healed, nothing restarts
// them, so a brief run does not wait for them.
func (r *run) lostForGood(ctx context.Context) (nodes []int) {
	if !r.test.Brief {
		return nil
	}
	crashes, _ := r.crashes(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if s, err := r.world.Status(ctx, c.Node); err == nil && !s.Up && (c.Damaged || !c.Excused()) {
			nodes = append(nodes, c.Node)
		}
	}
	return nodes
}
