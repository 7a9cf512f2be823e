package harness

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
)

const (
	// tick is how long the loop sleeps at most, in the world's time. It is
	// also how often the history is flushed.
	tick = int64(100 * time.Millisecond)
	// overPoll is the interval at which the loop checks whether all faults are healed, after their planned end.
	overPoll = int64(2 * time.Millisecond)
)

// load is the main loop: it assigns operations to idle workers, waits, and records completions. It returns once the
// time end has passed and over, if not nil, reports true, or when the run is stopped early. Operations may still be in
// flight.
func (r *run) load(ctx context.Context, end int64, over func() bool) error {
	for !r.result.Stopped {
		if r.reached(r.test.Cutoff.Load) || r.quiet.missed.Load() || r.giveUp(r.now()) || r.abortIfDue(ctx) {
			r.result.Stopped = true
			break
		}
		now := r.now()
		wake := min(end, now+tick)
		if r.bursts.enabled() {
			wake = min(wake, now+burstPoll)
		}
		if now >= end {
			if over == nil || over() {
				r.result.Stopped = r.result.Stopped || r.quiet.missed.Load() // a real-time task may just have set it
				return nil
			}
			wake = now + overPoll
		}
		next, err := r.offer(now)
		if err != nil {
			return err
		}
		if err := r.collect(ctx, min(wake, next)); err != nil {
			return err
		}
	}
	return nil
}

// observe passes a recorded event to Options.Observe, and calls Options.Review when a review is due.
func (r *run) observe(s *slot, done bool) {
	r.noteQuiet(s, done)
	running := !r.result.Stopped
	if r.opts.Observe != nil && r.opts.Observe(&history.Event{ID: s.id, Done: done, Op: s.op, Txn: s.txn}) {
		r.result.Stopped = true
	}
	if r.opts.Review != nil && done && !r.result.Stopped && r.invoked > r.reviewed+r.reviewed/4 {
		r.reviewed, r.result.Stopped = r.invoked, r.opts.Review(r.rec.SoFar())
	}
	if running && r.result.Stopped && r.test.Brief {
		r.stopping.reason = "the history had a violation"
	}
}

// collect waits for completions, at most until the given time, and records them.
func (r *run) collect(ctx context.Context, until int64) error {
	var err error
	due := max(until, r.now())
	r.steps.Add(1) // for watched, which may read the slots from now on
	r.buf, err = r.world.Wait(ctx, r.start+until, r.buf[:0])
	r.noteStall(due)
	for i := range r.buf {
		// Record the completions even if Wait failed.
		err = errors.Join(err, r.complete(&r.buf[i]))
	}
	if err != nil {
		return err
	}
	return r.tick(ctx)
}

// offer invokes the generator's operations that are due. It returns the time at which the generator should be asked
// again if no completion comes first.
func (r *run) offer(now int64) (next int64, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the generator of workload %q panicked: %v\n%s", r.test.Workload.Name, p, debug.Stack())
		}
	}()
	next = r.wakeRested(now)
	if r.quiet.paused.Load() {
		return now + int64(quietPoll), nil
	}
	for !r.genDone && !r.idle.Empty() && !r.result.Stopped {
		if due := gen.Due(r.gen); due > now && r.bursts.at(now) == 0 {
			return min(next, due), nil
		}
		op, st, g := r.gen.Next(r.genContext(now))
		switch st {
		case gen.Done:
			r.genDone = true
			r.quiet.exhausted.Store(true)
			return next, nil
		case gen.Pending:
			if r.inFlight == 0 && len(r.resting) == 0 {
				return 0, r.generatorError("is pending, but no operation is in flight whose completion could unblock " +
					"it: it would wait forever")
			}
			return next, nil
		}
		if err := r.checkOffer(op, now); err != nil {
			return 0, err
		}
		if op.Time > now {
			return min(next, op.Time), nil
		}
		r.gen = g
		now = r.now()
		if err := r.checkInstant(now); err != nil {
			return 0, err
		}
		r.invoke(op, now)
	}
	return next, nil
}

func (r *run) genContext(now int64) gen.Context {
	return gen.Context{
		Time:    now,
		Idle:    r.idle,
		Workers: len(r.slots),
		Seed:    gen.Derive(r.test.seedAt(now), r.invoked),

		Burst:         r.bursts.at(now),
		FaultsPending: r.faults.mayBeLate && !r.faults.over(),
	}
}

// checkOffer validates an operation from the generator.
func (r *run) checkOffer(op gen.Op, now int64) error {
	keys := len(r.test.Workload.Keys)
	switch {
	case op.Worker < 0 || op.Worker >= len(r.slots):
		return r.generatorError("assigned a %v to worker %d, but the workers are 0 to %d", op.F, op.Worker, len(r.slots)-1)
	case !r.idle.Has(op.Worker):
		return r.generatorError("assigned a %v to worker %d, which is not idle: use a worker from Context.Idle", op.F, op.Worker)
	case op.Time < now:
		return r.generatorError("offered a %v for %v, but the time was already %v: "+
			"Op.Time must be Context.Time or later", op.F, time.Duration(op.Time), time.Duration(now))
	case !op.F.Known():
		return r.generatorError("offered an operation with the unknown function %v: set Op.F", op.F)
	case op.Key < 0 || int(op.Key) >= keys:
		return r.generatorError("offered a %v on key %d, but Workload.Keys has %d keys", op.F, op.Key, keys)
	case op.F == history.Transact:
		return r.checkTxn(op.Input)
	case op.F.Open():
		return r.checkOpen(op)
	}
	return nil
}

// instantLimit bounds the average number of operations that a client begins at one instant. A simulated operation can
// take zero time, so without a bound the clock might never advance.
const instantLimit = 10_000

func (r *run) checkInstant(now int64) error {
	if now != r.instant {
		r.instant, r.instantOps = now, 0
	}
	if r.instantOps++; r.instantOps > instantLimit*len(r.slots) {
		return fmt.Errorf("%d operations began at time %v: the clients respond without any time passing, "+
			"so the run would never end; limit the generator with gen.Rate", r.instantOps, time.Duration(now))
	}
	return nil
}

func (r *run) generatorError(format string, args ...any) error {
	return fmt.Errorf("after %d operations the generator of workload %q "+format,
		append([]any{r.invoked, r.test.Workload.Name}, args...)...)
}

// invoke records an operation and hands it to its worker.
func (r *run) invoke(op gen.Op, now int64) {
	s := &r.slots[op.Worker]
	r.place(op.Worker)
	s.op = history.Op{
		Call: now, Return: history.Never,
		Arg: op.Arg, Arg2: op.Arg2, Out: history.Nil,
		Process: s.process, Key: op.Key, Node: int16(s.node), F: op.F,
	}
	if op.F.Open() {
		r.recordOpen(s, op.Input.(gen.Request))
	}
	if s.txn = nil; op.F == history.Transact {
		s.txn = op.Input.(history.Txn)
		s.op.Arg = r.rec.Txn(s.txn)
	}
	r.recovery.invoked(&s.op)
	r.sampler.noteKeys(op.Key, s.txn)
	s.sent, s.options = s.op, r.drawOptions(&s.op)
	s.route = op.Route
	s.id = r.rec.Invoke(s.op)
	r.observe(s, false)
	r.idle.Remove(op.Worker)
	s.inFlight = true
	r.inFlight++
	r.invoked++
	r.world.Invoke(op.Worker, r.test.OpTimeout, &s.op)
}

// complete records a completion and decides what its worker does next.
func (r *run) complete(c *Completion) error {
	s := &r.slots[c.Worker]
	s.inFlight = false
	r.inFlight--
	r.endTranscript(s)
	s.sent.Out = s.op.Out
	if node, known := s.op.Server(); known {
		s.sent.ServedBy(node)
		r.rec.Served(s.id, node)
	}
	if s.op != s.sent {
		c.Err = clientBug{fmt.Errorf("the client changed fields of the operation other than Out and ServedBy: "+
			"%+v became %+v", s.sent, s.op)}
		s.op = s.sent
	}

	text := ""
	if c.Err != nil {
		text = r.errorText(c.Err)
	}
	if (s.op.F.ReadOnly() || s.op.F.Removes()) && errors.Is(c.Err, ErrGarbled) {
		c.Err, s.op.Out = nil, history.Garbage
		if s.op.F.ReturnsList() {
			s.op.Out = r.rec.List(history.List{history.Garbage})
		}
	}
	s.op.Outcome = outcome(s.op.F, c.Err)
	if s.op.Outcome == history.Fail {
		s.op.Out = refusal(s.op.F, c.Err)
	}
	s.op.Return = c.At - r.start
	r.rec.Complete(s.id, s.op.Out, s.op.Outcome, s.op.Return, text)
	if s.op.Outcome == history.OK {
		r.roster.serves(s.node)
		s.broken = r.leaders.acknowledged(&s.op, s.txn) || s.broken
	}
	r.recovery.completed(&s.op, r.test.Recovery)
	r.large.completed(s)
	r.observe(s, true)

	if c.Err != nil {
		bug := clientBug{c.Err}
		if errors.As(c.Err, &bug) || errors.Is(c.Err, ErrNoTransactions) {
			return fmt.Errorf("client of node %d, %v on key %q: %w", s.node, s.op.F, r.test.Workload.Keys[s.op.Key], bug.err)
		}
	}
	s.broken = s.broken || r.mustReopen(s, c.Err)
	if s.op.Outcome == history.Info {
		// The operation may still take effect. A process has at most one operation in flight, so the worker continues
		// as a new process.
		s.process += int32(len(r.slots))
	}
	if pause := max(s.backoff(c.Err), r.pace(s.op.Return)); pause > 0 {
		r.rest(c.Worker, s.op.Return+int64(pause))
	} else {
		r.idle.Add(c.Worker)
	}
	return r.update(c.Worker)
}

// update passes a worker's completion to the generator.
func (r *run) update(worker int) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the generator of workload %q panicked: %v\n%s", r.test.Workload.Name, p, debug.Stack())
		}
	}()
	s := &r.slots[worker]
	r.gen = r.gen.Update(r.genContext(s.op.Return), gen.Completion{Op: &s.op, Worker: worker, Route: s.route, Output: s.open.output})
	return nil
}

// outcome classifies an operation by its error.
func outcome(f history.F, err error) history.Outcome {
	switch {
	case err == nil:
		return history.OK
	case IsDefinite(err), f.ReadOnly():
		// A read that got no answer has no effect to wait for.
		return history.Fail
	}
	return history.Info
}

// errorText returns the text of err, truncated to bound the size of the history.
func errorText(err error) string {
	const limit = 300
	s := err.Error()
	if len(s) > limit {
		s = s[:limit] + " …"
	}
	return s
}

// rest is a pause during which a worker receives no operations.
type rest struct {
	worker int
	until  int64
}

func (r *run) rest(worker int, until int64) {
	r.resting = append(r.resting, rest{worker, until})
}

// wakeRested marks the workers whose pause has ended as idle. It returns when the next pause ends, or history.Never.
func (r *run) wakeRested(now int64) int64 {
	next := history.Never
	kept := r.resting[:0]
	for _, s := range r.resting {
		if s.until <= now {
			r.idle.Add(s.worker)
			continue
		}
		next = min(next, s.until)
		kept = append(kept, s)
	}
	r.resting = kept
	return next
}
