package harness

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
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

// load passes the generator's operations to the first Test.Clients slots. The goroutine of Run owns it.
type load struct {
	*env
	roster    *roster
	activity  *faultActivity
	bursts    *bursts
	progress  *progress
	sampler   *sampler
	quiet     *quiet
	timetable *timetable
	stopping  *stopping
	recovery  *recovery
	clients   *clients
	traffic   *traffic

	gen     gen.Generator
	genDone bool
	served  bool // some operation was
	idle    gen.Set
	resting []rest
	large   largeWrites

	scripted  bool // a script is running
	suspended bool // the script wants no operations from the generator
	freshKeys bool // the load must leave its earlier keys alone

	places   []int // the workers' nodes
	balanced int32 // the number of membership changes when places was last balanced

	// instantOps is how many operations began at the time instant.
	instant    int64
	instantOps int
}

// startSpacing is the time between the first operations of two workers. A burst of first operations, all concurrent,
// reveals little and is expensive to check.
const startSpacing = time.Millisecond

// stagger schedules the first operation of each worker.
func (l *load) stagger() {
	spacing := min(startSpacing, l.test.length()/time.Duration(10*l.test.Clients))
	for i := range l.test.Clients {
		l.rest(i, int64(i)*int64(spacing))
	}
}

// run is the main loop: it assigns operations to idle workers, waits, and records completions. It returns once the
// time end has passed and over, if not nil, reports true, or when the run is stopped early. Operations may still be in
// flight.
func (l *load) run(ctx context.Context, end int64, over func() bool) error {
	for !l.stopping.due(ctx) {
		now := l.now()
		l.timetable.faults.reviveLate(ctx, now)
		wake := min(end, now+tick)
		if l.bursts.enabled() || l.traffic.enabled {
			wake = min(wake, now+burstPoll)
		}
		if now >= end {
			if over == nil || over() {
				l.stopping.noteMissedWait() // in real time, it may have ended since the check above
				return nil
			}
			wake = now + overPoll
		}
		if err := l.advance(ctx, now, wake); err != nil {
			return err
		}
	}
	return nil
}

// advance is one round of run, which ends at the time wake or earlier.
func (l *load) advance(ctx context.Context, now, wake int64) error {
	next, err := l.offer(now)
	if err != nil {
		return err
	}
	return l.collect(ctx, min(wake, next))
}

// collect waits for completions, at most until the given time, and records them.
func (l *load) collect(ctx context.Context, until int64) error {
	ended, err := l.clients.wait(ctx, until)
	for i := range ended {
		// Record the completions even if Wait failed.
		err = errors.Join(err, l.completed(&ended[i]))
	}
	if err != nil {
		return err
	}
	return l.tick(ctx)
}

// offer invokes the generator's operations that are due. It returns the time at which the generator should be asked
// again if no completion comes first.
func (l *load) offer(now int64) (next int64, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the generator of workload %q panicked: %v\n%s", l.test.Workload.Name, p, debug.Stack())
		}
	}()
	next = l.wakeRested(now)
	if l.suspended {
		return next, nil
	}
	if l.quiet.paused.Load() || (l.traffic.enabled && l.offerReads()) {
		return now + int64(quietPoll), nil
	}
	for !l.genDone && !l.idle.Empty() && !l.stopping.stopped {
		if due := gen.Due(l.gen); due > now && l.bursts.at(now) == 0 {
			return min(next, due), nil
		}
		op, st, g := l.gen.Next(l.genContext(now))
		switch st {
		case gen.Done:
			l.genDone = true
			l.quiet.exhausted.Store(true)
			return next, nil
		case gen.Pending:
			if l.clients.inFlight == 0 && len(l.resting) == 0 {
				return 0, l.generatorError("is pending, but no operation is in flight whose completion could unblock " +
					"it: it would wait forever")
			}
			return next, nil
		}
		if err := l.checkOffer(op, now); err != nil {
			return 0, err
		}
		if op.Time > now {
			return min(next, op.Time), nil
		}
		l.gen = g
		now = l.now()
		if err := l.checkInstant(now); err != nil {
			return 0, err
		}
		l.place(op.Worker)
		s := &l.clients.slots[op.Worker]
		s.offered = op.Key
		op.Key = l.substitute(op.Key)
		op.Key = l.recovery.keyFor(op, s.node)
		l.idle.Remove(op.Worker)
		l.clients.invoke(op, l.drawOptions(op.F, now), now)
	}
	return next, nil
}

// substitute returns the key to use in place of the generator's.
func (l *load) substitute(key int32) int32 {
	if !l.freshKeys {
		return key
	}
	return l.addKey(l.test.Workload.Keys[key] + "-recovery")
}

func (l *load) genContext(now int64) gen.Context {
	return gen.Context{
		Time:    now,
		Idle:    l.idle,
		Workers: l.test.Clients,
		Seed:    gen.Derive(l.test.seedAt(now), l.clients.invoked),

		Burst:         l.bursts.at(now),
		FaultsPending: l.scripted || l.timetable.pending(),
	}
}

// checkOffer validates an operation from the generator.
func (l *load) checkOffer(op gen.Op, now int64) error {
	keys := len(l.test.Workload.Keys)
	switch {
	case op.Worker < 0 || op.Worker >= l.test.Clients:
		return l.generatorError("assigned a %v to worker %d, but the workers are 0 to %d",
			op.F, op.Worker, l.test.Clients-1)
	case !l.idle.Has(op.Worker):
		return l.generatorError("assigned a %v to worker %d, which is not idle: use a worker from Context.Idle",
			op.F, op.Worker)
	case op.Time < now:
		return l.generatorError("offered a %v for %v, but the time was already %v: "+
			"Op.Time must be Context.Time or later", op.F, time.Duration(op.Time), time.Duration(now))
	case !op.F.Known():
		return l.generatorError("offered an operation with the unknown function %v: set Op.F", op.F)
	case op.Key < 0 || int(op.Key) >= keys:
		return l.generatorError("offered a %v on key %d, but Workload.Keys has %d keys", op.F, op.Key, keys)
	case op.F == history.Transact:
		return l.checkTxn(op.Input)
	case op.F.Open():
		return l.checkOpen(op)
	}
	return nil
}

// instantLimit bounds the average number of operations that a client begins at one instant. A simulated operation can
// take zero time, so without a bound the clock might never advance.
const instantLimit = 10_000

func (l *load) checkInstant(now int64) error {
	if now != l.instant {
		l.instant, l.instantOps = now, 0
	}
	if l.instantOps++; l.instantOps > instantLimit*l.test.Clients {
		return fmt.Errorf("%d operations began at time %v: the clients respond without any time passing, "+
			"so the run would never end; limit the generator with gen.Rate", l.instantOps, time.Duration(now))
	}
	return nil
}

func (l *load) generatorError(format string, args ...any) error {
	return fmt.Errorf("after %d operations the generator of workload %q "+format,
		append([]any{l.clients.invoked, l.test.Workload.Name}, args...)...)
}

// completed records a completion, and decides what its worker does next.
func (l *load) completed(c *Completion) error {
	if err := l.clients.complete(c); err != nil {
		return err
	}
	if c.Worker >= l.test.Clients { // the slot belongs to a script
		return nil
	}
	s := &l.clients.slots[c.Worker]
	l.served = l.served || s.op.Served()
	l.large.completed(s, l.test.OpTimeout, l.served)
	if pause := max(s.backoff(c.Err), l.recovery.pace(s.op.Return), l.stuckPace(&s.op)); pause > 0 {
		l.rest(c.Worker, s.op.Return+int64(pause))
	} else {
		l.idle.Add(c.Worker)
	}
	if l.traffic.enabled {
		l.traffic.completed(s)
	}
	if s.extra != nil {
		s.extra = nil
		return nil
	}
	return l.update(c.Worker)
}

// stuckPace returns how long a worker pauses after an operation; see [Test.PaceStuck].
func (l *load) stuckPace(op *history.Op) time.Duration {
	pause := min(l.activity.stuckFor(op.Return)/paceRatio, slowestPace)
	if !l.test.PaceStuck || !l.test.Brief || op.Served() {
		return pause
	}
	overrun := time.Duration(op.Return) - l.test.length()
	// The evidence against recovers is a call that fails within a tenth of RecoverWithin after that bound.
	longest := l.test.RecoverWithin / 30
	return max(pause, min(overrun/10, longest))
}

// update passes a worker's completion to the generator.
func (l *load) update(worker int) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the generator of workload %q panicked: %v\n%s", l.test.Workload.Name, p, debug.Stack())
		}
	}()
	s := &l.clients.slots[worker]
	op := &s.op
	if op.Key != s.offered {
		offered := *op
		offered.Key = s.offered
		op = &offered
	}
	l.gen = l.gen.Update(l.genContext(s.op.Return),
		gen.Completion{Op: op, Worker: worker, Route: s.route, Output: s.open.output})
	return nil
}

// rest is a pause during which a worker receives no operations.
type rest struct {
	worker int
	until  int64
}

func (l *load) rest(worker int, until int64) {
	l.resting = append(l.resting, rest{worker, until})
}

// wakeRested marks the workers whose pause has ended as idle. It returns when the next pause ends, or history.Never.
func (l *load) wakeRested(now int64) int64 {
	next := history.Never
	kept := l.resting[:0]
	for _, s := range l.resting {
		if s.until <= now {
			l.idle.Add(s.worker)
			continue
		}
		next = min(next, s.until)
		kept = append(kept, s)
	}
	l.resting = kept
	return next
}

// tick does the periodic work: it reports progress, checks the world, samples the replicas and flushes the history.
func (l *load) tick(ctx context.Context) error {
	l.progress.reportIfDue()
	if err := l.lost(); err != nil {
		return err
	}
	now := l.now()
	if l.opts.Sample > 0 {
		if err := l.sampler.sampleIfDue(ctx, now); err != nil {
			return err
		}
	}
	return l.progress.flushIfDue(now)
}

// drain waits for the operations in flight. Those that exceed their timeout by drainGrace stay incomplete in the
// history.
func (l *load) drain(ctx context.Context) error {
	// The clients' own time limits end the operations, even if the run was interrupted.
	if err := l.awaitInFlight(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	l.clients.abandon()
	return nil
}

// awaitInFlight waits until the operations in flight have completed, or have exceeded their timeout by drainGrace.
func (l *load) awaitInFlight(ctx context.Context) error {
	end := l.now() + int64(l.test.OpTimeout+drainGrace)
	for l.clients.inFlight > 0 && l.now() < end {
		if err := l.collect(ctx, end); err != nil {
			return err
		}
	}
	return nil
}

// drainGrace is how long after its time limit an operation may still complete.
const drainGrace = 250 * time.Millisecond

// checkTxn validates a transaction from the generator.
func (l *load) checkTxn(input any) error {
	txn, _ := input.(history.Txn)
	if len(txn) == 0 {
		return l.generatorError("offered a transaction without micro-operations: set Op.Input to a history.Txn")
	}
	for _, m := range txn {
		switch keys := len(l.test.Workload.Keys); {
		case !slices.Contains([]history.F{history.Read, history.Write, history.ReadAll, history.Append}, m.F):
			return l.generatorError("offered a transaction with a %v: use read, write, read-all or append", m.F)
		case m.Key < 0 || int(m.Key) >= keys:
			return l.generatorError("offered a transaction on key %d, but Workload.Keys has %d keys", m.Key, keys)
		case m.F.ReadOnly() != (m.Value == history.Nil):
			return l.generatorError("offered a transaction with a %v of %v: reads, and only reads, "+
				"must have the value history.Nil", m.F, m.Value)
		}
	}
	return nil
}
