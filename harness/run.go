package harness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// Options control how a run is observed and limited. The zero value is valid.
type Options struct {
	// Log receives the history during the run, in the file format of package history. It is flushed
	// every 100 ms of the world's time.
	Log io.Writer
	// Progress is called about twice per second of real time, and when a phase begins. Calls are
	// never concurrent.
	Progress func(Snapshot)
	// Observe is called for every invocation and completion, in recorded order and never
	// concurrently. Op.Err is not set. If it returns true, no further operation, phase or fault
	// begins. The run still heals active faults, waits for operations in flight, and lets the
	// replicas settle. In a simulated world the result must depend only on the events, or the run is
	// not reproducible from its seed.
	Observe func(*history.Event) (stop bool)
	// Review is like Observe, but receives the whole history each time that it has grown by a
	// quarter. The load pauses during the call.
	Review func(*history.History) (stop bool)
	// Violated reports whether the history so far is certain to fail the test. If it is not nil, a run
	// with such a violation, or with a node that has crashed for good, does not spend all of
	// Test.StartTimeout on a restarted node.
	Violated func(*history.History) bool
	// Failed reports whether the run is certain to fail, given its history so far, final reads that may be nil, and
	// whether a node has crashed without an excuse. It is called when a [Wait] has lasted for a fifth of the planned
	// run, and at least 2 s. If it returns true, the run waits no longer; see [Account.CutShort].
	Failed func(h *history.History, reads [][]Replica, crashed bool) bool
	// Unrecovered is called after the load if some calls were never served after the faults. If it
	// returns true, the run is aborted without reading the final states.
	Unrecovered func(*history.History, *Account) bool
	// Missing returns the keys whose final reads do not yet show every acknowledged write. They are
	// reread until Test.Settle expires. If Missing is nil, a key is reread unless some response
	// shows its latest acknowledged write. See checkers.JudgeOptions.Missing.
	Missing func(h *history.History, reads [][]Replica) []int32
	// OpenTimeout bounds how long the clients may take to connect before
	// the run starts. 0 means Test.StartTimeout, or 30 s without one.
	OpenTimeout time.Duration
	// FaultTimeout limits each step of a fault: applying, verifying, healing, and verifying the
	// healing. 0 means 30 s. A membership change gets Test.StartTimeout if that is longer.
	FaultTimeout time.Duration
	// Sample is the interval at which replicas are read during the load to measure their divergence.
	// 0 disables sampling. In real time the clients do not wait for a sample, and the interval grows
	// if reading is slow. Sampling has no effect on a simulated store that is read instantly.
	Sample time.Duration
	// SampleFrom, if positive, is the time of the first sample on the history's clock. Later samples read only the
	// keys that still differ, which suits a store that is costly to read.
	SampleFrom time.Duration
	// LeaseMargin is added to a fault's planned length to form its lease, so that the lease expires
	// only if the run is gone. 0 means 10 s.
	LeaseMargin time.Duration
	// Transcript receives the statements of each operation and final read whose client called [Sent].
	// Calls may be concurrent. It is not called in a simulated world. The statements may contain Secrets.
	Transcript func(Transcript)
	// Secrets are replaced by "[redacted]" in the errors, evidence, logs and versions of the Result.
	Secrets []string
	// Logs, if not nil, matches the nodes' logs against patterns; see [Account.Logs].
	Logs *LogWatch
	// Preflight, if not nil, is called between the setup and the load.
	Preflight Preflight
}

// Snapshot is the progress of a run.
type Snapshot struct {
	// Elapsed is the world's time since the start. Total is the combined length of the phases;
	// healing and settling may take longer.
	Elapsed, Total          time.Duration
	Phase                   string // as in the history, then PhaseSettle
	Invoked, OK, Fail, Info int
	InForce                 []string // faults, as "kind targets"
	// Unready are the restarted nodes that the run is waiting for, each for at most [Test.StartTimeout].
	Unready []int
}

// PhaseSettle is the phase of a [Snapshot] after the clients have stopped. It is not part of the
// history.
const PhaseSettle = "settle"

// Run runs one test in a world. A world can be used for only one run.
//
// Run waits until the nodes are ready, sets the system up if it is a [Preparer], connects the
// clients, and invokes the generator's operations in three phases: before, faults and recovery.
// It then stops the clients, waits for the replicas to converge, and reads their
// final states.
//
// Once the run has started, the Result is not nil, even with an error, and its history is valid as
// far as it goes. The error is ctx's error if the run was interrupted, and wraps [ErrWorldLost] or
// [ErrStandstill] if the world failed. In every other case all faults were healed, or the attempt
// was recorded as failed.
//
// Node crashes do not end the run; they are recorded in the [Account]. If a node does not start after
// a [BootFault], the run ends without an error, and its history has no operations.
func Run(ctx context.Context, t Test, w World, o Options) (*Result, error) {
	if err := t.validate(w); err != nil {
		return nil, err
	}
	roles, err := RolesOf(w.System(), w.Nodes())
	if err != nil {
		return nil, fmt.Errorf("test %q cannot run: %w", t.Name, err)
	}
	if err := ValidateInvariants(t.Invariants, roles); err != nil {
		return nil, fmt.Errorf("test %q cannot run: %w", t.Name, err)
	}
	if o.Logs != nil && !o.Logs.attached && w.Cooperative() {
		return nil, fmt.Errorf("test %q cannot run: a simulated world keeps only the end of a log, "+
			"so its Config.Logs must be the same as Options.Logs", t.Name)
	}
	zones, err := setZoneDelays(ctx, w, t.Zones)
	if err != nil {
		return nil, fmt.Errorf("test %q cannot run: %w", t.Name, err)
	}
	o.setDefaults(&t)
	r := newRun(t, w, o, roles)
	whole := func() (*Result, error) {
		result, err := r.whole(ctx)
		if zones != nil && result != nil {
			result.Account.Zones = zones.measure(ctx, o.FaultTimeout)
		}
		return result, err
	}
	if w.Cooperative() {
		return r.clients.watched(whole)
	}
	return whole()
}

// whole executes the run, from opening the clients to building the result.
func (r *run) whole(ctx context.Context) (*Result, error) {
	t, w := &r.test, r.world
	w.Workers(len(r.clients.slots), r.clients.do)
	err := r.startup.await(ctx)
	if err == nil {
		err = r.clients.open(ctx)
	}
	if err != nil {
		r.clients.close(ctx)
		return r.failedStart(ctx, err)
	}

	r.versions.ask(ctx, false)
	r.logs.noteStarts(ctx)
	r.files.watch(ctx)
	r.startClock()
	r.load.stagger()
	r.sampler.begin()
	stopMeasuring := r.overloads.watch()
	stopReading := r.invariants.watch(ctx)
	stopPolling := r.leaders.watch(ctx)
	err = r.startup.recordBootFaults(ctx)
	if err == nil {
		err = r.phases(ctx)
	}
	stopPolling()
	r.stopping.noteAbort(err)
	r.faults.stop(ctx, r.stopping.aborted != nil)
	// Keep the first error, because later cleanup errors follow from it.
	if e := r.load.drain(ctx); err == nil {
		err = e
	}
	r.sampler.stop()
	if !r.load.checkLargeWrites() && r.test.stepped() {
		r.stepper.missed.CompareAndSwap(nil, new("no large value was acknowledged"))
	}
	if text, _ := r.stopping.rejections.diagnosis(); text != "" {
		r.warn("%s", text)
	}
	stopped := r.now()
	if e := r.rec.Close(stopped); err == nil {
		err = e
	}
	r.abortIfUnrecovered(ctx)
	if err == nil && r.stopping.aborted == nil {
		// Idle connections may occupy all workers of a server, which then cannot answer the final reads. The clients of
		// a semaphore stay, because closing one may release the permits that those reads count.
		if t.Workload.Permits == 0 {
			r.clients.close(ctx)
		}
		err = r.settler.settle(ctx, r.quiet.settlingSince(stopped))
	}
	stopMeasuring()
	stopReading()
	if err == nil && r.stopping.aborted == nil {
		err = r.invariants.readFinalFacts(ctx)
	}
	if err == nil && r.stopping.aborted == nil && r.failFast.cut == "" {
		err = r.removals.probeAll(ctx, r.result)
	}
	if err == nil {
		err = r.lost()
	}
	if err == nil && r.stopping.aborted == nil {
		r.versions.ask(ctx, true)
	}
	r.stopping.noteAbort(err)
	r.clients.close(ctx)

	r.summarize(context.WithoutCancel(ctx), err != nil)
	r.result.Start, r.result.Stopped = r.start, r.stopping.stopped
	r.result.Samples = r.sampler.samples
	r.result.Members = r.roster.changedMembers()
	r.result.Account.DeadAnswers = deadAnswers(w, r.result.History, r.result.Account, r.inspected)
	r.result.Account.attributeAssertions(r.result.History.Faults)
	if err != nil {
		return r.result, fmt.Errorf("test %q in world %q: %w", t.Name, w.Name(), err)
	}
	return r.result, nil
}

// failedStart ends a run whose clients could not connect. The result is nil unless nodes crashed, or did not start
// after a [BootFault]. Those are failures of the system, which the checkers must see.
func (r *run) failedStart(ctx context.Context, cause error) (*Result, error) {
	broken, err := r.startup.recordBrokenBoot(ctx, cause)
	if err != nil {
		return nil, err
	}
	if broken {
		err = r.rec.Close(r.now())
		r.summarize(ctx, false)
		return r.result, err
	}
	r.summarize(context.WithoutCancel(ctx), true)
	err = fmt.Errorf("test %q in world %q: %w", r.test.Name, r.world.Name(), errors.Join(r.lost(), cause))
	if len(r.result.Account.Crashes) == 0 {
		return nil, err
	}
	return r.result, err
}

// summarize adds the run manifest and the history to the result.
func (r *run) summarize(ctx context.Context, interrupted bool) {
	r.result.Account = r.manifest.build(ctx, interrupted)
	r.result.Warnings = r.result.Account.Warnings
	r.result.History = r.rec.History()
}

func (o *Options) setDefaults(t *Test) {
	set := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	set(&o.OpenTimeout, t.StartTimeout)
	set(&o.OpenTimeout, 30*time.Second)
	set(&o.FaultTimeout, 30*time.Second)
	set(&o.LeaseMargin, 10*time.Second)
}

// length returns the total planned duration of the phases.
func (t *Test) length() time.Duration { return t.Before + t.During + t.Recovery }

// phases runs the phases in order, skipping those of zero length.
func (r *run) phases(ctx context.Context) (err error) {
	if r.test.Script != nil {
		err = r.director.run(ctx, r.phase)
		if r.director.record.Own != nil {
			return err
		}
	} else {
		err = r.followTimetable(ctx)
	}
	if err != nil || r.stopping.stopped || r.test.Recovery == 0 {
		return err
	}
	return r.recover(ctx)
}

// followTimetable runs the phases before and during the faults.
func (r *run) followTimetable(ctx context.Context) error {
	t := &r.test
	if t.Before > 0 {
		if err := r.warmUp(ctx); err != nil || r.stopping.stopped {
			return err
		}
	}
	if t.During == 0 {
		return nil
	}
	begin := r.phase(history.PhaseFaults)
	if t.stepped() {
		r.stepper.begin(ctx, begin)
	} else {
		r.timetable.begin(ctx, begin)
	}
	return r.load.run(ctx, begin+int64(t.During), r.faults.over)
}

// warmUp runs the phase before the faults. A cluster may report that it is ready before it has a leader, so the phase
// begins again with the first served operation, unless it was too short to expect one.
func (r *run) warmUp(ctx context.Context) error {
	t := &r.test
	begin := r.phase(history.PhaseBefore)
	err := r.load.run(ctx, begin+int64(t.Before), nil)
	if err != nil || r.load.served || len(t.Faults) == 0 || t.Before < t.OpTimeout/2 || r.load.clients.invoked == 0 {
		return err
	}
	over := func() bool { return r.load.served || r.load.genDone || r.now() > begin+int64(t.RecoverWithin) }
	if err := r.load.run(ctx, r.now(), over); err != nil || !r.load.served {
		return err
	}
	return r.load.run(ctx, r.now()+int64(t.Before), nil)
}

func (r *run) phase(name string) (begin int64) {
	begin = r.now()
	r.rec.Phase(name, begin)
	r.bursts.begin(begin)
	r.progress.report(name)
	return begin
}

// abortIfUnrecovered aborts the run after its load if the system has certainly failed to recover. The replicas and
// the final reads would each take as long again to fail.
func (r *run) abortIfUnrecovered(ctx context.Context) {
	if r.opts.Unrecovered == nil || r.stopping.aborted != nil || (!r.recovery.unserved && !r.quiet.missed.Load()) {
		return
	}
	if r.opts.Unrecovered(r.rec.History(), r.manifest.build(ctx, false)) {
		r.stopping.abort("the system did not recover")
		r.stopping.aborted.Phase = PhaseSettle
	}
}

// recover runs the recovery phase: for its planned length, and then until the system serves or
// Test.RecoverWithin has passed.
func (r *run) recover(ctx context.Context) error {
	v := r.recovery
	v.open(r.phase(history.PhaseRecovery))
	defer v.close()
	err := r.load.run(ctx, v.end, nil)
	if err != nil || r.test.RecoverWithin <= 0 || r.stopping.stopped {
		return err
	}

	err = r.extendRecovery(ctx)
	if err != nil || r.test.ShortWaits || r.stopping.stopped || v.unserved || !r.test.judges(WaitRecovery) {
		return err
	}
	return r.confirmService(ctx)
}

// extendRecovery continues the load until every member has served every kind of operation once.
func (r *run) extendRecovery(ctx context.Context) error {
	v := r.recovery
	recovered := func() bool { return v.recovered(r.load.genDone) && !v.awaitsCall(r.clients.slots) }
	if recovered() {
		return nil
	}
	v.retireDamaged(ctx)
	r.failFast.schedule(v.end)
	err := r.load.run(ctx, v.end, func() bool {
		return recovered() || (v.waiting && r.failFast.ends(ctx, WaitRecovery, false))
	})
	v.noteUnserved()
	return err
}

// progress tracks the latest progress report and the latest flush of the history.
type progress struct {
	*env
	ready *readiness

	phase   string
	told    time.Time // real time, even in a simulation, because reports are for the user
	flushed int64     // the world's time, so that a simulated run writes the same file every time
}

// progressInterval is the real time between calls of Options.Progress.
const progressInterval = 500 * time.Millisecond

// flushIfDue flushes the history once per tick.
func (p *progress) flushIfDue(now int64) error {
	if p.opts.Log == nil || now-p.flushed < tick {
		return nil
	}
	p.flushed = now
	return p.rec.Flush()
}

// reportIfDue reports progress if progressInterval has passed since the last report.
func (p *progress) reportIfDue() {
	if p.opts.Progress != nil && time.Since(p.told) >= progressInterval {
		p.report(p.phase)
	}
}

func (p *progress) report(phase string) {
	p.phase = phase
	if p.opts.Progress == nil {
		return
	}
	p.told = time.Now()
	c := p.rec.Counts()
	p.opts.Progress(Snapshot{
		Elapsed: time.Duration(p.now()),
		Total:   p.test.length(),
		Phase:   phase,
		Invoked: c.Invoked, OK: c.OK, Fail: c.Fail, Info: c.Info,
		InForce: c.InForce,
		Unready: p.ready.awaited(),
	})
}
