package harness

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// faults is the state of a run's episodes. Each episode has its own task, so healing never waits for an unrelated
// fault. The start of an episode may wait; see [run.before].
type faults struct {
	running   atomic.Int32
	episodes  []episodeState
	ids       []atomic.Pointer[int]      // fault IDs in the history, by episode; nil until it begins
	elections []atomic.Pointer[election] // by episode
	cancel    context.CancelFunc         // makes every episode heal now

	mayBeLate  bool // the plan waits for readiness, extended faults or quiet checks
	placed     placements
	epochs     epochs
	inForce    atomic.Int32
	lastHealed atomic.Int64 // when the latest fault ended
	late       atomic.Int64 // by how much those waits have delayed the plan
	heldSince  atomic.Int64 // when the present wait began; history.Never: there is none
}

// episodeState is the progress of one episode.
type episodeState struct {
	ended   atomic.Bool           // it is healed, or will not begin
	done    atomic.Bool           // it has ended, and the wait for its nodes is over
	idle    atomic.Bool           // see PlannedFault.Idle
	outage  bool                  // its healing has ended a total outage; only its own task uses this
	readyAt atomic.Int64          // when that wait ended; 0: it restarted no node
	late    atomic.Pointer[int64] // by how much it was delayed; nil: it was not launched
	due     atomic.Int64          // when it should end; 0: it has not begun
	hits    *DiskHits             // may be read once ended is set
	hitsErr error                 // why hits is unknown

	extended atomic.Int64 // see PlannedFault.Extended
	released atomic.Bool  // extended is final

	triggered atomic.Pointer[Episode] // the episode that resulted from a [Triggered]
}

// prepare creates the state of n episodes, unless it exists.
func (f *faults) prepare(n int) {
	if f.episodes == nil {
		f.episodes, f.ids, f.elections = make([]episodeState, n), make([]atomic.Pointer[int], n), make([]atomic.Pointer[election], n)
	}
}

// over reports whether the tasks of all episodes have finished, even if healing failed.
func (f *faults) over() bool { return f.running.Load() == 0 }

// wasIdle returns [PlannedFault.Idle] for episode i, given its start and the error of [Fault.ProveInForce]. A node
// that serves requests without reading the skewed clock may be using another one, so a clock fault is idle only
// if it overlapped a fault on the clients' links.
func (f *faults) wasIdle(plan []Episode, i int, started int64, err error) bool {
	if !errors.Is(err, ErrIdle) {
		return false
	}
	for other, e := range plan {
		if f.episodes[other].due.Load() > started && StrikesClients(e.Fault) {
			return true
		}
	}
	return !plan[i].Traits.Any(SkewsClock)
}

// startFaults starts the episodes; their time counts from begin.
func (r *run) startFaults(ctx context.Context, begin int64) {
	r.watchOutages(ctx, begin)
	ctx, r.faults.cancel = context.WithCancel(ctx)
	r.faults.prepare(len(r.test.Faults))
	r.faults.mayBeLate = r.ready.world != nil || r.test.Quiet != nil || slices.ContainsFunc(r.test.Faults, r.extends)
	if !r.faults.mayBeLate || len(r.test.Faults) == 0 {
		for i := range r.test.Faults {
			r.launch(ctx, i, begin, 0)
		}
		return
	}
	r.faults.running.Add(1)
	r.world.Go(ctx, func(task context.Context) {
		defer r.faults.running.Add(-1)
		// The context of a task may end with the task, and an episode may outlast this one.
		r.dispatch(task, begin, func(i int, late int64) { r.launch(ctx, i, begin, late) })
	})
}

// launch starts the task of episode i, delayed by late nanoseconds.
func (r *run) launch(ctx context.Context, i int, begin, late int64) {
	if atBoot(r.test.Faults[i]) {
		return
	}
	before, state := r.before(i), &r.faults.episodes[i]
	state.late.Store(&late)
	r.faults.running.Add(1)
	r.world.Go(ctx, func(ctx context.Context) {
		defer r.faults.running.Add(-1)
		defer state.done.Store(true)
		defer state.ended.Store(true)
		if r.sleepUntil(ctx, begin+late+int64(r.test.Faults[i].At)) != nil {
			return // the run ended before it began
		}
		for _, j := range before {
			for !r.faults.episodes[j].ended.Load() {
				if r.world.Sleep(ctx, time.Duration(overPoll)) != nil {
					return
				}
			}
		}
		if r.burstBeforeFault(ctx) != nil {
			return
		}
		f, down, healed := r.episode(ctx, i, begin+late)
		r.bursts.begin(r.now())
		state.ended.Store(true)
		if healed != history.Never && r.awaitRejoin(ctx, r.restartedBy(f, state.outage), *r.faults.ids[i].Load(), down, healed) {
			state.readyAt.Store(r.now())
		}
	})
}

// before returns the episodes that must end before episode i begins: those that were planned to end by then and would
// interfere with it. They may overrun, because healing time depends on the machine, and the duration of a membership
// change depends on the other faults.
func (r *run) before(i int) []int {
	e := r.test.Faults[i]
	var all []int
	for j, f := range r.test.Faults {
		if f.At+f.For <= e.At && (e.Waits || mayClash(f, e)) {
			all = append(all, j)
		}
	}
	return all
}

// mayClash reports whether two episodes could conflict for some choice of their targets.
func mayClash(a, b Episode) bool {
	return slices.ContainsFunc(a.Candidates(), func(f Fault) bool {
		return slices.ContainsFunc(b.Candidates(), func(g Fault) bool { return apart(f, g) })
	})
}

// apart reports whether two faults must not be active together: two membership changes, two procedures of one kind, or
// two faults that share a node. A link fault does not conflict with a node fault. A membership change is requested over
// the clients' links, so it conflicts with faults on those links.
func apart(a, b Fault) bool {
	_, changes := a.(Reconfiguration)
	_, changesToo := b.(Reconfiguration)
	_, procedure := a.(Procedure)
	switch {
	case procedure && a.Kind() == b.Kind():
		return true
	case changes && changesToo, changes && StrikesClients(b), changesToo && StrikesClients(a):
		return true
	case onLinks(a) != onLinks(b) && !changes && !changesToo:
		return false
	}
	return slices.ContainsFunc(Reach(a), func(n int) bool { return slices.Contains(Reach(b), n) })
}

func onLinks(f Fault) bool {
	switch f.(type) {
	case Partitioning, Impairing:
		return true
	}
	return false
}

// stopFaults heals all active faults and waits for the healing, even if ctx is done.
func (r *run) stopFaults(ctx context.Context) {
	if r.faults.cancel == nil {
		return // the run ended before the fault phase
	}
	r.faults.cancel()
	if r.faults.over() {
		return
	}
	patience := (2 + healAttempts) * r.opts.FaultTimeout
	if r.outage.actions != nil {
		patience += r.startLimit()
	}
	if r.lost() != nil {
		patience = min(patience, lostPatience)
	}
	discarded := r.aborted != nil && r.world.Cooperative()
	if discarded {
		patience = min(patience, abortPatience)
	}
	err := r.world.Await(context.WithoutCancel(ctx), func(ctx context.Context) error {
		ctx, cancel := r.world.Timeout(ctx, patience)
		defer cancel()
		for !r.faults.over() {
			if err := r.world.Sleep(ctx, time.Duration(overPoll)); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil && !discarded {
		r.warn("some faults could not be healed (%v): they are healed when their leases expire", err)
	}
}

// healAttempts is the maximum number of calls to Fault.Heal in [run.heal].
const healAttempts = 3

// lostPatience is how long a run waits for its faults to heal when its world is lost:
// most likely there is nothing left to heal.
const lostPatience = 2 * time.Second

// episode is one fault from start to end. It returns the fault and when it was healed, which is
// history.Never if it was not, or never began. Restarted nodes count as rejoining from the time down.
func (r *run) episode(ctx context.Context, i int, begin int64) (f Fault, down, healed int64) {
	e := r.test.Faults[i]
	f, detail := r.aim(ctx, i)
	if f == nil || !r.admit(ctx, f) {
		return nil, 0, history.Never // the run manifest records why it never began
	}
	length := min(e.For, r.test.During-e.At)
	if t, ok := f.(Triggered); ok {
		e = r.awaitTrigger(ctx, i, t, begin)
		f, detail, length = e.Fault, r.secrets.Text(e.Fault.String()), e.For
	}
	r.faults.inForce.Add(1)
	r.faults.epochs.advance(Reach(f))
	defer func() {
		r.faults.lastHealed.Store(r.now())
		r.faults.inForce.Add(-1)
	}()
	step := r.stepOf(f)
	started := r.now()
	end := max(started, begin+int64(e.At)) + int64(length) // it may have waited
	longest := r.longestHold(e)
	r.faults.episodes[i].due.Store(end)
	lease := max(longest, time.Duration(end-started)) + r.opts.LeaseMargin
	record := history.Fault{Kind: f.Kind(), Detail: detail, Nodes: f.Nodes(), Start: started}
	if p, ok := f.(Partitioning); ok {
		record.Partition = p.Partition()
	}
	if l, ok := f.(Impairing); ok {
		record.Impaired = l.Impaired()
	}
	id := r.rec.FaultStart(record)
	r.faults.ids[i].Store(&id)

	evidence, applied := "", false
	change, _ := f.(Reconfiguration)
	err := step(ctx, func(ctx context.Context) error { return f.Apply(ctx, r.world, lease) })
	appliedAt := r.now()
	if err == nil {
		applied = true
		if change == nil { // a membership change has no planned duration, and is permanent
			end += appliedAt - started // its length counts from now
		}
		err = step(ctx, func(ctx context.Context) (err error) {
			evidence, err = f.ProveApplied(ctx, r.world)
			return err
		})
	}
	r.rec.FaultEffect(id, r.proof(evidence, err))
	if applied {
		if change != nil {
			r.roster.leave(change.Change().Remove)
			if err == nil {
				r.roster.noteApplied(appliedChange{change.Change(), started, r.now()})
			}
		}
		if err == nil {
			if e.Traits.Any(Kills) {
				r.inspected.probe(ctx, r, f.Nodes())
			}
			r.hold(ctx, i, f, appliedAt, end, longest)
		} else {
			_ = r.sleepUntil(ctx, end) // if the run is stopping, the fault is healed early
		}
	}
	r.faults.episodes[i].released.Store(true)

	if applied {
		// Verify the fault even if the run is stopping, because it was active until now.
		lasted := context.WithoutCancel(ctx)
		evidence = ""
		err = step(lasted, func(ctx context.Context) (err error) {
			evidence, err = f.ProveInForce(ctx, r.world)
			return err
		})
		r.faults.episodes[i].idle.Store(r.faults.wasIdle(r.test.Faults, i, started, err))
		r.rec.FaultInForce(id, r.proof(evidence, err))
	}

	// Heal even if the run was interrupted, or if Apply failed: it may have taken partial effect.
	running := ctx
	ctx = context.WithoutCancel(ctx)
	evidence = ""
	r.noteOutage(ctx, f, started)
	healed, err = r.heal(ctx, f)
	state := &r.faults.episodes[i]
	if state.outage = r.endOutage(ctx, f); state.outage && err != nil { // its nodes may have refused to start
		healed, err = r.heal(ctx, f)
	}
	if err == nil {
		err = step(ctx, func(ctx context.Context) (err error) {
			evidence, err = f.ProveHealed(ctx, r.world)
			return err
		})
	}
	if change != nil && !applied {
		r.roster.noteTimedOut(change.Change(), started, healed, err == nil)
	}
	if err == nil && change != nil {
		err = step(ctx, func(ctx context.Context) error {
			more, err := r.proveJoined(ctx, running, change.Change().Add)
			r.roster.leave(change.Change().Remove) // the only member had to stay until now
			evidence += more
			return err
		})
	}
	r.rec.FaultRecovery(id, r.proof(evidence, err), healed)
	state.hits, state.hitsErr = r.takeDiskHits(ctx, f, e.Traits)
	if p, ok := f.(Procedure); ok && p.MayRestart() != nil {
		return f, started, healed
	}
	return f, healed, healed
}

// heal heals a fault, and returns when that succeeded, or history.Never.
func (r *run) heal(ctx context.Context, f Fault) (healed int64, err error) {
	defer r.faults.epochs.advance(Reach(f))
	for attempt := range healAttempts {
		if attempt > 0 && r.world.Sleep(ctx, 100*time.Millisecond) != nil {
			break
		}
		if err = r.stepOf(f)(ctx, func(ctx context.Context) error { return f.Heal(ctx, r.world) }); err == nil {
			return r.now(), nil
		}
	}
	return history.Never, err
}

// stepOf returns the function that performs the steps of a fault. A step of a membership change, or of a procedure, may
// have to start a node.
func (r *run) stepOf(f Fault) func(context.Context, func(context.Context) error) error {
	switch f.(type) {
	case Reconfiguration, Procedure:
		return func(ctx context.Context, step func(context.Context) error) error {
			return r.stepWithin(ctx, r.startLimit(), step)
		}
	}
	return r.step
}

// startLimit bounds a step of a fault that may wait for nodes to start.
func (r *run) startLimit() time.Duration {
	if r.test.Brief {
		return max(r.opts.FaultTimeout, min(r.test.StartTimeout, r.test.RecoverWithin))
	}
	return max(r.opts.FaultTimeout, r.test.StartTimeout)
}

// step calls f, limited by Options.FaultTimeout.
func (r *run) step(ctx context.Context, f func(ctx context.Context) error) error {
	return r.stepWithin(ctx, r.opts.FaultTimeout, f)
}

func (r *run) stepWithin(ctx context.Context, limit time.Duration, f func(ctx context.Context) error) error {
	ctx, cancel := r.world.Timeout(ctx, limit)
	defer cancel()
	return guard("a task", func() error { return f(ctx) })
}

// proof converts the result of a verification step to a history.Proof. A failed verification does not end the run, but
// the checkers do not report a claim that depends on it as held.
func (r *run) proof(evidence string, err error) history.Proof {
	if err == nil && evidence == "" {
		err = errors.New("the fault does not say what was seen of it, which proves nothing")
	}
	if err != nil {
		if evidence != "" {
			err = errors.Join(err, errors.New(evidence))
		}
		evidence = r.errorText(err)
	}
	return history.Proof{OK: err == nil, At: r.now(), Evidence: r.secrets.Text(evidence)}
}

func (r *run) sleepUntil(ctx context.Context, at int64) error {
	if d := at - r.now(); d > 0 {
		return r.world.Sleep(ctx, time.Duration(d))
	}
	return ctx.Err()
}
