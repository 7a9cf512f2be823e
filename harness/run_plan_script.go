package harness

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// director performs the steps of a [Script], in place of the timetable. The goroutine of Run owns it.
type director struct {
	*env
	roster   *roster
	episodes *episodeList
	targets  *targeter
	faults   *injector
	stopping *stopping
	clients  *clients
	load     *load

	origin   int64           // when the current phase began
	faultCtx context.Context // of the episodes; nil before the fault phase
	held     []*heldFault    // by number
	calls    []*call         // that have not ended
	current  *call           // nil unless a call is running
	ended    []StepResult    // of calls, until the script has received them
	record   *ScriptRecord
	err      error // ends the run

	probeKeys []string // see [Account.ProbeKeys]
}

// run performs the phases before and during the faults. It calls phase to begin each.
func (d *director) run(ctx context.Context, phase func(name string) int64) error {
	d.load.scripted, d.load.suspended = true, true
	defer func() { d.load.scripted, d.load.suspended = false, false }()
	defer d.resumeCalls()

	if observer, ok := d.test.Script.(CrashObserver); ok {
		observer.ObserveCrashes(d.faults.outage.crashesSoFar)
	}

	d.origin = phase(history.PhaseBefore)
	var result StepResult
	for {
		result.At = time.Duration(d.now() - d.origin)
		step := d.next(ctx, result)
		d.proceed(ctx, d.origin+int64(step.At), nil)
		if d.over() {
			return d.err
		}
		switch {
		case step.Kind == StepEnd:
			d.record.Failed, d.record.Own = step.Failed, step.Own
			d.proceed(ctx, 0, func() bool { return len(d.calls) == 0 })
			if d.hasRegisters() { // a later write would hide what the faults did to a key
				d.load.freshKeys = true
			}
			d.healAll(ctx)
			return d.err
		case step.Kind == StepBegin && d.faultCtx == nil:
			d.origin = phase(history.PhaseFaults)
			d.faultCtx = d.faults.open(ctx, d.origin)
			result = StepResult{}
		case step.Kind == StepWait:
			result = d.awaitCall(ctx)
		case step.Call > 0:
			d.begin(ctx, step)
			result = StepResult{}
		default:
			result = d.perform(ctx, step)
		}
	}
}

// hasRegisters reports whether the workload's keys are registers, which a script shows by using [ProbeKey].
func (d *director) hasRegisters() bool { return slices.Contains(d.keys(), ProbeKey) }

func (d *director) over() bool { return d.err != nil || d.stopping.stopped }

// proceed lets the world and the load run, as [load.run] does, unless the run is over. In a call it yields.
func (d *director) proceed(ctx context.Context, end int64, done func() bool) {
	w := wait{end, done}
	if d.current != nil {
		d.current.yield(w)
		return
	}
	d.proceedWithCalls(ctx, w)
	if len(d.calls) == 0 && !d.over() {
		d.err = d.load.run(ctx, end, done)
	}
}

// await proceeds until a condition holds or the limit has passed, and reports whether it holds.
func (d *director) await(ctx context.Context, limit time.Duration, condition func() bool) bool {
	deadline := d.now() + int64(limit)
	d.proceed(ctx, 0, func() bool { return condition() || d.now() >= deadline })
	return condition()
}

// promptAnswer is how long a real run waits for a script's next step before it attends to the load.
const promptAnswer = 500 * time.Microsecond

// next asks the script for a step. A real world keeps running meanwhile.
func (d *director) next(ctx context.Context, previous StepResult) (step Step) {
	if d.over() {
		return step
	}
	if d.world.Cooperative() {
		d.steps.Add(1)
		step, d.err = d.test.Script.Next(ctx, previous)
		return step
	}
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	answered := make(chan error, 1)
	go func() {
		var err error
		step, err = d.test.Script.Next(asking, previous)
		answered <- err
	}()
	var err error
	select {
	case err = <-answered: // Calls that a script makes together then begin together.
	case <-time.After(promptAnswer):
		d.proceed(ctx, 0, func() bool { return len(answered) > 0 })
		cancel()
		err = <-answered
	}
	if !d.over() {
		d.err = err
	}
	return step
}

func (d *director) perform(ctx context.Context, step Step) (result StepResult) {
	switch step.Kind {
	case StepOperation:
		result = d.operate(ctx, step)
	case StepInject:
		result.Err = d.inject(ctx, step.Episode, step.Via)
	case StepHeal:
		result.Err = d.healAndRejoin(ctx, step.Heals)
	case StepLeader:
		result.Node, result.Err = d.findLeader(ctx)
	case StepStartLoad:
		d.load.suspended = false
	case StepStopLoad:
		d.load.suspended = true
		d.await(ctx, d.test.OpTimeout+drainGrace, d.loadIsIdle)
	case StepConnect:
	default:
		result.Err = fmt.Errorf("unexpected step %q", step.Kind)
	}
	result.OpErr, result.Err = d.secrets.Error(result.OpErr), d.secrets.Error(result.Err)
	return result
}

// loadIsIdle reports whether the workload has no operation in flight.
func (d *director) loadIsIdle() bool {
	for worker := range d.test.Clients {
		if d.clients.slots[worker].inFlight {
			return false
		}
	}
	return true
}

// operate performs an operation in a slot at its node.
func (d *director) operate(ctx context.Context, step Step) StepResult {
	if err := d.checkOperation(step); err != nil {
		return StepResult{Err: err}
	}
	// Checkers treat operations that share an instant as concurrent, so time has to pass between two.
	d.proceed(ctx, d.now()+int64(time.Microsecond), nil)
	if d.over() {
		return StepResult{}
	}
	worker := d.clients.scriptWorker(step.Node)
	if worker < 0 {
		return StepResult{Err: fmt.Errorf("more than %d operations are pending at once", d.test.ScriptClients)}
	}
	op := gen.Op{Worker: worker, Key: d.addKey(step.Key), F: step.F, Arg: step.Arg, Arg2: step.Arg2}
	d.clients.invoke(op, OpOptions{}, d.now())
	s := &d.clients.slots[worker]
	s.reserved = true
	defer func() { s.reserved = false }()
	if d.await(ctx, d.test.OpTimeout+d.opts.FaultTimeout, func() bool { return !s.inFlight }) {
		return StepResult{Op: s.op, OpErr: s.err}
	}
	if !d.over() {
		d.err = fmt.Errorf("the client of node %d has not returned %s after its time limit",
			step.Node, textfmt.Span(d.opts.FaultTimeout))
	}
	return StepResult{}
}

// longestKey is far below the limit of a history's texts.
const longestKey = 1 << 16

func (d *director) checkOperation(step Step) error {
	switch nodes := d.world.Nodes() + d.world.Spares(); {
	case step.Node < 0 || step.Node >= nodes:
		return fmt.Errorf("there is no node %d: the nodes are 0 to %d", step.Node, nodes-1)
	case len(Serving(d.roster.roles, []int{step.Node})) == 0:
		return fmt.Errorf("node %d serves no clients", step.Node)
	case !slices.Contains([]history.F{history.Read, history.Write, history.Delete, history.CAS}, step.F):
		return fmt.Errorf("a register has no operation %v", step.F)
	case step.Key == "" || len(step.Key) > longestKey:
		return fmt.Errorf("a key must have 1 to %d bytes", longestKey)
	case slices.Contains(d.test.Workload.Keys, step.Key):
		return fmt.Errorf("the workload uses the key %q: choose another", step.Key)
	}
	return nil
}

// findLeader waits until the nodes agree on a leader.
func (d *director) findLeader(ctx context.Context) (int, error) {
	found := make(chan *election, 1)
	d.world.Go(ctx, func(ctx context.Context) { found <- d.targets.electLeader(ctx) })
	d.proceed(ctx, 0, func() bool { return len(found) > 0 })
	if d.over() {
		return 0, errors.New("the run ended")
	}
	e := <-found
	return e.leader, e.err
}

// A call is a concurrent [Step]. It is a coroutine of the goroutine of Run, and yields where another step would wait.
type call struct {
	waiting wait
	yield   func(wait) bool
	resume  func() (wait, bool)
}

// A wait is over when a time has passed and a condition, if there is one, holds.
type wait struct {
	end  int64
	done func() bool
}

func (w wait) over(now int64) bool { return now >= w.end && (w.done == nil || w.done()) }

// callPoll divides the history's time into the intervals after which the waits of calls are examined. They are the
// same whether or not a script asks for results meanwhile, so that a replay can omit the waits that returned none.
const callPoll = int64(time.Millisecond)

func (d *director) nextPoll() int64 { return (d.now()/callPoll + 1) * callPoll }

// begin starts a concurrent step, and runs it until it first waits.
func (d *director) begin(ctx context.Context, step Step) {
	c := new(call)
	c.resume, _ = iter.Pull(func(yield func(wait) bool) { // resumeCalls runs it to its end
		c.yield = yield
		result := d.perform(ctx, step)
		result.Call = step.Call
		d.ended = append(d.ended, result)
	})
	d.calls = append(d.calls, c)
	d.resumeCalls()
}

// resumeCalls continues the calls whose waits are over, or all if the run is over.
func (d *director) resumeCalls() {
	d.calls = slices.DeleteFunc(d.calls, func(c *call) bool {
		active := true
		for active && (d.over() || c.waiting.over(d.now())) {
			d.current = c
			c.waiting, active = c.resume()
			d.current = nil
		}
		return !active
	})
}

// proceedWithCalls lets the world, the load and the calls run until a wait is over or no call is left.
func (d *director) proceedWithCalls(ctx context.Context, w wait) {
	for len(d.calls) > 0 && !w.over(d.now()) {
		now, wake := d.now(), d.nextPoll()
		for _, c := range d.calls {
			if c.waiting.end > now {
				wake = min(wake, c.waiting.end)
			}
		}
		if w.end > now {
			wake = min(wake, w.end)
		}
		if !d.over() && !d.stopping.due(ctx) {
			d.err = d.load.advance(ctx, now, wake)
		}
		d.resumeCalls()
	}
}

// awaitCall performs a [StepWait].
func (d *director) awaitCall(ctx context.Context) (result StepResult) {
	until := d.nextPoll()
	d.proceedWithCalls(ctx, wait{done: func() bool { return len(d.ended) > 0 || d.now() >= until }})
	if len(d.ended) > 0 {
		result, d.ended = d.ended[0], d.ended[1:]
	}
	return result
}
