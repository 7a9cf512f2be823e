package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// injector executes episodes. Its caller decides when, and takes each episode through these steps: begin, apply,
// hold, verifyInForce, heal and rejoin. An episode that has begun must be healed.
type injector struct {
	*env
	roster    *roster
	episodes  *episodeList
	activity  *faultActivity
	epochs    epochs
	replicas  *replicaReader
	ready     *readiness
	leaders   *leaders
	inspected *inspectionLog
	outage    *outage
	targets   *targeter
	crashes   *crashLog

	diskErrors diskErrorLog

	grace    atomic.Pointer[gracePeriod] // nil: reviveLate has nothing to do
	faultCtx context.Context             // of the episodes
	running  atomic.Int32                // tasks of spawn
	cancel   context.CancelFunc          // makes every episode heal now
}

// faultActivity summarizes the faults for the waits whose time limits run only while there are none.
type faultActivity struct {
	inForce    atomic.Int32
	lastHealed atomic.Int64 // when the latest fault ended
	stuckFrom  atomic.Int64 // when the current step of a membership change counts as stuck; 0: there is no such step
}

// stuckFor returns how long a membership change has been stuck; see [Test.PaceStuck].
func (a *faultActivity) stuckFor(now int64) time.Duration {
	from := a.stuckFrom.Load()
	if from == 0 {
		return 0
	}
	return time.Duration(max(0, now-from))
}

// open prepares for a fault phase that starts at the time begin. It returns the context for episodes, which stop
// cancels.
func (in *injector) open(ctx context.Context, begin int64) context.Context {
	in.outage.watch(ctx, begin)
	in.faultCtx, in.cancel = context.WithCancel(ctx)
	return in.faultCtx
}

// spawn starts a task that stop waits for.
func (in *injector) spawn(ctx context.Context, task func(context.Context)) {
	in.running.Add(1)
	in.world.Go(ctx, func(ctx context.Context) {
		defer in.running.Add(-1)
		task(ctx)
	})
}

// over reports whether all tasks have finished, even if healing failed.
func (in *injector) over() bool { return in.running.Load() == 0 }

// stop heals all active faults and waits for the healing, even if ctx is done.
func (in *injector) stop(ctx context.Context, aborted bool) {
	if in.cancel == nil {
		return // the run ended before the fault phase
	}
	in.reviveLate(ctx, history.Never)
	in.cancel()
	if in.over() {
		return
	}
	patience := (2 + healAttempts) * in.opts.FaultTimeout
	if in.outage.actions != nil {
		patience += in.startLimit()
	}
	if in.lost() != nil {
		patience = min(patience, lostPatience)
	}
	discarded := aborted && in.world.Cooperative()
	if discarded {
		patience = min(patience, abortPatience)
	}
	err := in.world.Await(context.WithoutCancel(ctx), func(ctx context.Context) error {
		ctx, cancel := in.world.Timeout(ctx, patience)
		defer cancel()
		return in.waitFor(ctx, polling{}, in.over)
	})
	if err != nil && !discarded {
		in.warn("some faults could not be healed (%v): they are healed when their leases expire", err)
	}
}

// healAttempts is the maximum number of calls to Fault.Heal in [injector.undo].
const healAttempts = 3

// lostPatience is how long a run waits for its faults to heal when its world is lost:
// most likely there is nothing left to heal.
const lostPatience = 2 * time.Second

// begin selects the fault of an episode whose At counts from origin, and records its start. It reports false if the
// episode does not begin; the run manifest then records why.
func (in *injector) begin(ctx context.Context, e *episode, origin int64) bool {
	f, detail := in.targets.aim(ctx, e)
	if f == nil || !in.outage.admit(ctx, f) {
		return false
	}
	at, length := e.At, e.length
	if t, ok := f.(Triggered); ok {
		fired := in.awaitTrigger(ctx, e, t, origin)
		f, detail = fired.Fault, in.secrets.Text(fired.Fault.String())
		at, length = fired.At, fired.For
	}
	in.activity.inForce.Add(1)
	in.epochs.advance(Reach(f))
	e.injected, e.started = f, in.now()
	e.end = max(e.started, origin+int64(at)) + int64(length) // it may have waited
	e.longest = in.leaders.longestHold(e)
	e.due.Store(e.end)
	record := history.Fault{Kind: f.Kind(), Detail: detail, Nodes: f.Nodes(), Start: e.started}
	if p, ok := f.(Partitioning); ok {
		record.Partition = p.Partition()
	}
	if l, ok := f.(Impairing); ok {
		record.Impaired = l.Impaired()
	}
	e.endFence = in.crashes.fences.begin(asCut(f, record), e.Traits, in.roster.members())
	id := in.rec.FaultStart(record)
	e.id.Store(&id)
	return true
}

// apply applies the fault, with a lease that outlasts the episode, and verifies its effect.
func (in *injector) apply(ctx context.Context, e *episode) {
	f := e.injected
	change, reconfigures := f.(Reconfiguration)
	lease := max(e.longest, time.Duration(e.end-e.started)) + in.opts.LeaseMargin
	err := in.stepOf(ctx, f, func(ctx context.Context) error { return f.Apply(ctx, in.worldOf(e), lease) })
	e.appliedAt, e.applyErr = in.now(), err
	e.inPlace.Store(true)
	if err != nil {
		in.rec.FaultEffect(e.faultID(), in.proof("", err))
		return
	}
	e.applied = true
	if !reconfigures { // a membership change has no planned duration, and is permanent
		e.end += e.appliedAt - e.started // its length counts from now
	}
	evidence, err := in.verifyEffect(ctx, e, Fault.ProveApplied)
	e.verified, e.applyErr = err == nil, err
	in.rec.FaultEffect(e.faultID(), in.proof(evidence, err))
	if reconfigures {
		in.roster.leave(change.Change().Remove)
		if e.verified {
			in.roster.noteApplied(appliedChange{change.Change(), e.started, in.now()})
		}
	}
	if e.verified && e.Traits.Any(Kills) {
		in.inspected.probe(ctx, f.Nodes())
	}
}

// hold keeps an applied fault in force until the episode ends or ctx is done.
func (in *injector) hold(ctx context.Context, e *episode) {
	switch {
	case e.verified:
		in.holdVerified(ctx, e)
	case e.applied:
		_ = in.sleepUntil(ctx, e.end) // if the run is stopping, the fault is healed early
	}
	e.released.Store(true)
}

// verifyInForce verifies that an applied fault has lasted. It does so even if ctx is done, because the fault was active
// until now.
func (in *injector) verifyInForce(ctx context.Context, e *episode) {
	if !e.applied {
		return
	}
	evidence, err := in.verifyEffect(context.WithoutCancel(ctx), e, Fault.ProveInForce)
	unusedByScript := in.test.Script != nil && errors.Is(err, ErrIdle)
	e.idle.Store(unusedByScript || in.episodes.wasIdle(e, err))
	in.rec.FaultInForce(e.faultID(), in.proof(evidence, err))
}

// heal heals the fault and verifies that. It does so even if running is done, or if Apply failed: the fault may have
// taken partial effect.
func (in *injector) heal(running context.Context, e *episode) {
	ctx, f := context.WithoutCancel(running), e.injected
	in.outage.noteOutage(ctx, f, e.started)
	err := in.undo(ctx, e)
	in.stopAfterDiskErrors(ctx, e)
	e.lifted.Store(true)
	e.endedOutage = in.outage.endOutage(ctx, f)
	if e.endedOutage {
		e.outageErr = in.outage.lastFailure()
	}
	if e.endedOutage && err != nil { // its nodes may have refused to start
		err = in.undo(ctx, e)
	}
	in.reviveAfter(ctx, e)
	e.undone.Store(true)
	var evidence string
	if err == nil {
		evidence, err = in.verify(ctx, e, Fault.ProveHealed)
	}
	change, reconfigures := f.(Reconfiguration)
	if reconfigures && !e.applied {
		in.roster.noteTimedOut(change.Change(), e.started, e.healed, err == nil)
	}
	if reconfigures && err == nil {
		err = in.stepOf(ctx, f, func(ctx context.Context) error {
			more, err := in.proveJoined(ctx, running, change.Change().Add)
			in.roster.leave(change.Change().Remove) // the only member had to stay until now
			evidence += more
			return err
		})
	}
	in.rec.FaultRecovery(e.faultID(), in.proof(evidence, err), e.healed)
	e.healErr = err
	e.hits, e.hitsErr = in.takeDiskHits(ctx, f, e.Traits)
	in.activity.lastHealed.Store(in.now())
	in.activity.inForce.Add(-1)
	e.ended.Store(true)
}

// undo calls Fault.Heal until it succeeds, and notes that time.
func (in *injector) undo(ctx context.Context, e *episode) (err error) {
	f := e.injected
	defer in.epochs.advance(Reach(f))
	e.healing = in.now()
	for attempt := range healAttempts {
		if attempt > 0 && in.world.Sleep(ctx, 100*time.Millisecond) != nil {
			break
		}
		err = in.stepOf(ctx, f, func(ctx context.Context) error { return f.Heal(ctx, in.worldOf(e)) })
		if err == nil {
			e.healed = in.now()
			return nil
		}
	}
	return err
}

// rejoin waits until the nodes that a healed episode has restarted are ready.
func (in *injector) rejoin(ctx context.Context, e *episode) {
	if e.healed == history.Never {
		return
	}
	down := e.healed // from when the nodes count as rejoining
	if p, ok := e.injected.(Procedure); ok && p.MayRestart() != nil {
		down = e.started
	}
	nodes := in.restartedBy(e.injected, e.endedOutage)
	if e.revived != nil {
		nodes = slices.Compact(slices.Sorted(slices.Values(slices.Concat(nodes, e.revived))))
	}
	if in.ready.awaitRejoin(ctx, nodes, e.faultID(), down, e.healing, e.healed, in.outage.lastEnded) {
		e.readyAt.Store(in.now())
	}
}

// A verification is one of the Prove methods of [Fault].
type verification func(Fault, context.Context, World) (evidence string, err error)

// worldOf returns the world in which an episode's fault acts.
func (in *injector) worldOf(e *episode) World {
	if e.via != nil {
		return e.via
	}
	return in.world
}

func (in *injector) verify(ctx context.Context, e *episode, prove verification) (evidence string, err error) {
	err = in.stepOf(ctx, e.injected, func(ctx context.Context) (err error) {
		evidence, err = prove(e.injected, ctx, in.worldOf(e))
		return err
	})
	return evidence, err
}

// stepOf performs a step of a fault within its time limit. A step of a membership change, or of a procedure, may have
// to start a node.
func (in *injector) stepOf(ctx context.Context, f Fault, step func(context.Context) error) error {
	if _, reconfigures := f.(Reconfiguration); reconfigures && in.test.PaceStuck {
		in.activity.stuckFrom.Store(in.now() + int64(in.test.length())) // changes happen one at a time
		defer in.activity.stuckFrom.Store(0)
	}
	switch f.(type) {
	case Reconfiguration, Procedure:
		return in.stepWithin(ctx, in.startLimit(), step)
	}
	return in.step(ctx, step)
}

// restartedBy returns the nodes that may have a new process after a fault.
func (in *injector) restartedBy(f Fault, endedOutage bool) []int {
	switch {
	case endedOutage:
		return in.roster.members()
	case mayRestart(f):
		return Reach(f)
	}
	return nil
}

// proveJoined adds nodes to the roster, and verifies that they serve clients and hold records. It gives up when
// running, the context of the run, is done.
func (in *injector) proveJoined(ctx, running context.Context, nodes []int) (evidence string, err error) {
	in.roster.join(nodes)
	for _, n := range nodes {
		var served, held string
		for served == "" || held == "" {
			if served == "" && in.roster.hasServed(n) {
				served = "serves clients"
			}
			err = nil
			awaitsOnlyClients := held != "" && served == ""
			if !awaitsOnlyClients || in.activity.stuckFor(in.now()) <= 0 {
				held, err = in.replicas.held(ctx, n)
			}
			if held == "" && err == nil {
				err = errors.New("it holds no record, and others have some of its keys")
			}
			if served == "" {
				err = errors.Join(err, errors.New("no client's operation was ok there"))
			}
			if err == nil {
				break
			}
			if running.Err() != nil {
				return evidence, fmt.Errorf("n%d: the run ended: %w", n, err)
			}
			if in.world.Sleep(ctx, 10*time.Millisecond) != nil {
				return evidence, fmt.Errorf("n%d: %w", n, err)
			}
		}
		evidence += fmt.Sprintf("; n%d %s and %s", n, served, held)
	}
	return evidence, nil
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

// hitsFiles are the traits of the faults that have [DiskHits]. Two such faults are never active on one
// node at once, so all hits of a node belong to the fault that has just ended.
const hitsFiles = SlowsDisk | FailsDisk | IgnoresSyncs | Corrupts | Zeroes | Truncates | RollsBack

// takeDiskHits returns where a healed fault has acted, or nil. It takes no simulated time.
func (in *injector) takeDiskHits(ctx context.Context, f Fault, traits Traits) (*DiskHits, error) {
	w, ok := in.world.(DiskHitter)
	if !ok || !traits.Any(hitsFiles) {
		return nil, nil
	}
	var all DiskHits
	for _, node := range f.Nodes() {
		of, err := w.TakeDiskHits(ctx, node)
		if errors.Is(err, errors.ErrUnsupported) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		for _, hit := range of.Hits {
			hit.Node, hit.File = node, in.secrets.Text(hit.File)
			all.Hits = append(all.Hits, hit)
		}
		all.More += of.More
	}
	if all.Hits == nil {
		return nil, nil
	}
	return &all, nil
}
