package harness

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/internal/stack"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/replylog"
)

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

// giveUp reports whether to stop a run that has a violation, and has waited for a restarted node for the
// whole time for recovery. The run then has no recovery phase, so a node that is only slow breaks no claim.
func (st *stopping) giveUp(now int64) bool {
	patience := max(st.test.RecoverWithin, crashPatience)
	if st.opts.Violated == nil || now-max(st.delay.heldSince.Load(), st.lookedWhileHeld) < int64(patience) {
		return false
	}
	st.lookedWhileHeld = now
	nodes := st.ready.awaited()
	if len(nodes) == 0 || !st.opts.Violated(st.rec.SoFar()) {
		return false
	}
	st.warn("the run was stopped, because a claim was already broken and the restarted node %d was not ready within %s",
		nodes[0], textfmt.Span(patience))
	return true
}

// A diagnosis needs fewestRejections requests, and ends no run before rejectionPatience.
const (
	fewestRejections  = 20
	rejectionPatience = 5 * time.Second
)

// rejections recognizes a cluster that has rejected the workload since before the first fault. Either it has accepted
// no change at all, or it reports nine in ten requests as invalid. A slow start, followers and contention differ from
// both, because the same request succeeds at another time or node. The goroutine of Run owns it.
type rejections struct {
	*env
	episodes *episodeList

	served           int
	changed          bool // a change was served
	refused, invalid rejected
	wasServed        map[requestKind]bool // false: it was invalid
	lastInvalid      bool
	cleared          bool // no diagnosis is possible any more
}

type requestKind struct {
	f   history.F
	key int32
}

// rejected counts one kind of rejection. The example is the latest before the first fault.
type rejected struct {
	count   int
	example string
}

func (r *rejections) faulted() bool { return slices.ContainsFunc(r.episodes.all(), (*episode).begun) }

// note counts a completed operation.
func (r *rejections) note(op *history.Op, err error) {
	if r.cleared {
		return
	}
	invalid := errors.As(err, new(replylog.InvalidRequest))
	if op.Served() || (invalid && op.F != history.CAS) { // any status may stand for a failed comparison
		kind := requestKind{op.F, op.Key}
		served, known := r.wasServed[kind]
		r.cleared = known && served != op.Served()
		r.wasServed[kind] = op.Served()
		r.lastInvalid = invalid
		if invalid {
			r.add(&r.invalid, op, err)
		}
	}
	switch {
	case op.Served():
		r.served++
		r.changed = r.changed || !op.F.ReadOnly()
		r.cleared = r.cleared || (r.changed && r.served > r.invalid.count+fewestRejections)
	case !op.F.ReadOnly() && op.Return-op.Call < int64(r.test.OpTimeout/2): // a timeout is no rejection
		r.add(&r.refused, op, err)
	}
}

func (r *rejections) add(to *rejected, op *history.Op, err error) {
	to.count++
	if !r.faulted() {
		to.example = fmt.Sprintf("%v of %s at node %d: %s", op.F, r.keys()[op.Key], op.Node, r.errorText(err))
	}
}

// diagnosis describes the rejections, or returns "". It is certain unless a fault may have prolonged a slow start.
func (r *rejections) diagnosis() (text string, certain bool) {
	switch {
	case r.cleared || r.test.Script != nil:
	case r.invalid.example != "" && r.invalid.count >= max(fewestRejections, 9*r.served):
		return fmt.Sprintf("the cluster rejected %d of %d requests as invalid, such as this one without any fault: %s",
			r.invalid.count, r.invalid.count+r.served, r.invalid.example), r.lastInvalid
	case r.refused.example != "" && r.refused.count >= fewestRejections && !r.changed:
		return fmt.Sprintf("the cluster accepted no change and rejected %d, such as this one without any fault: %s",
			r.refused.count, r.refused.example), !r.faulted()
	}
	return "", false
}

// overdue reports whether a slow start no longer excuses rejections. A run can hold only if the cluster serves before
// the recovery phase. A simulated run always continues, so that its seed keeps its history.
func (r *rejections) overdue(phase string) bool {
	if r.cleared || r.world.Cooperative() {
		return false
	}
	elapsed := time.Duration(r.now())
	tooLate := phase == history.PhaseRecovery && r.test.Before+r.test.During > 0
	return (tooLate && elapsed >= rejectionPatience) || elapsed >= max(r.startLimit(), DefaultRecoverWithin)
}

// ErrStandstill means that a simulated run was abandoned because it blocked. The runner calls the
// nodes directly and runs the clients as coroutines, so one that blocks outside the simulation
// stops the whole world, including its clock. The world is then still in use, and must not be
// closed.
var ErrStandstill = errors.New("the simulated world is stalled")

// lookEvery is the real time between two checks for a stalled simulation.
const lookEvery = 30 * time.Second

// watched returns the result of f, or [ErrStandstill] if a client or node blocks f. It reports a stall when two
// consecutive checks find the same goroutine blocked and no call has begun in between. A slow machine does not cause
// that, because its goroutines stay runnable.
func (cs *clients) watched(f func() (*Result, error)) (*Result, error) {
	var result *Result
	var err error
	var ended bool
	runner, done := make(chan string, 1), make(chan struct{})
	go func() {
		defer close(done)
		runner <- stack.Goroutine()
		result, err = f()
		ended = true
	}()
	for id, last := <-runner, ""; ; {
		select {
		case <-done:
			if !ended {
				runtime.Goexit() // propagate f's Goexit, as from t.FailNow
			}
			return result, err
		case <-time.After(lookEvery):
		}
		steps := cs.steps.Load()
		who, trace := stack.Blocked(id)
		look := fmt.Sprint(steps, " ", who)
		if who != "" && look == last {
			return nil, cs.standstill(who, trace, who == id)
		}
		last = look
	}
}

// standstill returns an error that names the blocked call: a method of a client, the system or a fault, or a call on
// the runner's own goroutine.
func (cs *clients) standstill(client, trace string, runner bool) error {
	trace, _, _ = strings.Cut(trace, "\ngithub.com/assay-chaos/assay/harness.")
	call, during := interfaceMethod(trace), ""
	if runner {
		call = "a call to a node or to the workload's generator"
	}
	if runner && cs.test.Script != nil {
		call = "the script, or " + call + ","
	}
	if call == "Client.Invoke" { // the runner is blocked too, so the slots are safe to read
		for i := range cs.slots {
			if s := &cs.slots[i]; s.inFlight && s.goroutine == client {
				during = fmt.Sprintf(" for a %v on key %q at node %d",
					s.sent.F, cs.keys()[s.sent.Key], s.node)
			}
		}
	}
	return fmt.Errorf("%w: %s%s does not return, because it is blocked on something outside the simulation, "+
		"such as a channel or a socket; a simulated client or fault may block only in calls to its World, "+
		"and a node must never block\n%s", ErrStandstill, call, during, trace)
}

// interfaceMethod returns the name of the interface method in the outermost frame of a stack trace.
func interfaceMethod(trace string) string {
	method := stack.Outermost(trace)
	switch method {
	case "":
		return "a call"
	case "Open", "Inspect":
		return "System." + method
	case "Invoke", "InvokeAll", "Close":
		return "Client." + method
	}
	return "Fault." + method
}
