package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// stepper executes the episodes of a run whose faults are steps; see [Waits]. One task owns it.
type stepper struct {
	*timetable
	roster  *roster
	traffic *traffic

	patient bool
	stuck   bool          // a wait has failed without any fault
	stalled bool          // some wait has failed
	latest  *episode      // that was injected, or nil
	leader  *election     // that the latest aim has found, or nil
	slowest time.Duration // of the waits that succeeded
	missed  atomic.Pointer[string]
}

// step is the beginning or the healing of an episode.
type step struct {
	*episode
	at    time.Duration
	heals bool
}

// stepped reports whether the faults of the test are steps.
func (t *Test) stepped() bool { return len(t.Faults) > 0 && t.Faults[0].Step != nil }

// begin starts the steps of a fault phase that begins at origin.
func (s *stepper) begin(ctx context.Context, origin int64) {
	ctx = s.faults.open(ctx, origin)
	s.origin, s.mayBeLate = origin, true
	var steps []step
	for _, e := range s.episodes.all() {
		e.Step = cmp.Or(e.Step, new(Waits))
		s.patient = s.patient || e.Step.Patient
		steps = append(steps, step{e, e.At, false}, step{e, e.plannedEnd(), true})
	}
	slices.SortStableFunc(steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	s.faults.spawn(ctx, func(task context.Context) { s.follow(task, ctx, steps) })
}

// follow takes the steps. Episodes get the context of the phase, because they may outlast the task.
func (s *stepper) follow(task, phase context.Context, steps []step) {
	s.awaitService(task)
	var at time.Duration
	for _, next := range steps {
		if !s.proceeds() || s.sleepUntil(task, s.now()+int64(next.at-at)) != nil {
			break
		}
		at = next.at
		if !next.heals && !s.awaitAll(task, next.Step.Before) {
			break
		}
		s.delay.late.Store(s.now() - s.origin - int64(at))
		conditions := next.Step.Begun
		if next.heals {
			conditions = next.Step.Healed
			s.heal(task, next.episode)
		} else {
			s.inject(task, phase, next.episode)
		}
		s.traffic.echo()
		s.awaitAll(task, conditions)
	}
	for _, e := range s.episodes.all() {
		e.release()
	}
}

// awaitAll reports whether the run proceeds after some waits.
func (s *stepper) awaitAll(ctx context.Context, conditions []Condition) bool {
	for _, c := range conditions {
		if s.proceeds() {
			s.await(ctx, c)
		}
	}
	return s.proceeds()
}

// proceeds reports whether further steps are useful. The recovery phase judges a system that has stopped serving.
func (s *stepper) proceeds() bool {
	return !s.stuck && !s.ready.timedOut.Load() && !s.quiet.missed.Load()
}

// inject starts the task of an episode, and returns when its fault is applied or armed.
func (s *stepper) inject(task, phase context.Context, e *episode) {
	for _, earlier := range s.before(e) {
		s.thinned(task, history.Never, func() bool { return earlier.ended.Load() && (!e.Waits || earlier.done.Load()) })
	}

	late := s.now() - s.origin - int64(e.At)
	e.late.Store(&late)
	e.window = s.reaction()
	s.bursts.begin(s.now())
	s.faults.spawn(phase, func(ctx context.Context) { s.execute(ctx, e, s.origin+late) })

	_, triggered := e.Fault.(Triggered)
	procedure, _ := e.Fault.(Procedure)
	// A procedure that stops and starts nodes would undo the faults of later steps.
	overlaps := slices.Contains(e.Step.Begun, Underway) && procedure != nil && procedure.MayRestart() == nil
	armed := false
	noteArmed := func() { armed = (triggered || overlaps) && e.placement.Load() != nil }
	_ = s.waitFor(task, polling{afterPause: noteArmed}, func() bool {
		return armed || e.inPlace.Load() || e.ended.Load()
	})

	s.latest = e
	s.leader = cmp.Or(e.election.Load(), s.leader)
}

// execute takes an episode through the steps of the injector, and holds its fault until it is released.
func (s *stepper) execute(ctx context.Context, e *episode, origin int64) {
	defer e.finish()
	armed, disarm := context.WithCancel(ctx)
	defer disarm()
	e.disarm.Store(&disarm)
	if !s.faults.begin(armed, e, origin) {
		return
	}

	e.longest = s.longestStep(e)
	e.due.Store(e.started + int64(e.longest))
	s.faults.apply(ctx, e)
	s.awaitDiskCall(ctx, e)
	e.proved.Store(true)
	if found := e.election.Load(); found != nil && e.verified && e.Step.OnLeader {
		s.leaders.target(found.leader, e.appliedAt, false)
	}

	// The fault is healed even if the run ends during this wait.
	_ = s.waitFor(ctx, polling{}, func() bool {
		return s.now() >= e.due.Load() || (e.mayHeal.Load() && s.now() >= e.end)
	})
	e.extended.Store(max(0, s.now()-e.end))

	s.faults.verifyInForce(ctx, e)
	s.faults.heal(ctx, e)
	s.faults.rejoin(ctx, e)
}

// awaitDiskCall waits until a node's own call has met a failing or hanging disk, or the fault is released. The
// verification of such a fault does not wait that long.
func (s *stepper) awaitDiskCall(ctx context.Context, e *episode) {
	const interval = 20 * time.Millisecond
	if !e.verified || !e.Traits.Any(FailsDisk|HangsDisk) {
		return
	}

	_ = s.waitFor(ctx, polling{every: interval}, func() bool {
		if e.mayHeal.Load() || s.now() >= e.due.Load() {
			return true
		}
		_, err := s.faults.verify(ctx, e, Fault.ProveInForce)
		return err == nil
	})
}

// longestStep bounds how long a fault of a step is in force, and so its lease.
func (e *env) longestStep(of *episode) time.Duration {
	return of.length + 4*max(e.test.RecoverWithin, DefaultRecoverWithin)
}

// heal returns when the fault of an episode has been undone. Its verification continues.
func (s *stepper) heal(ctx context.Context, e *episode) {
	e.release()
	_ = s.waitFor(ctx, polling{afterPause: s.releaseForOutage}, func() bool { return e.undone.Load() || e.ended.Load() })
}

// releaseForOutage heals faults before their steps if the system cannot leave a total outage while they last.
func (s *stepper) releaseForOutage() {
	for _, e := range s.episodes.all() {
		launched := e.late.Load() != nil
		if launched && s.faults.outage.awaits(e.Fault) {
			e.release()
		}
	}
}

// inForce returns the faults with one of some traits that have not been released.
func (s *stepper) inForce(traits Traits) (faults []Fault) {
	for _, e := range s.episodes.all() {
		if e.inPlace.Load() && !e.mayHeal.Load() && e.Traits.Any(traits) {
			faults = append(faults, e.injected)
		}
	}
	return faults
}

// anyFaultActive reports whether a fault may keep a correct system from serving.
func (s *stepper) anyFaultActive() bool { return s.inForce(^Traits(0)) != nil }

// spared returns the members whose processes no fault has stopped.
func (s *stepper) spared() []int {
	nodes := slices.Clone(s.roster.members())
	for _, f := range s.inForce(Kills | Pauses) {
		nodes = slices.DeleteFunc(nodes, func(n int) bool { return slices.Contains(f.Nodes(), n) })
	}
	return nodes
}

// patience returns the bound of a wait; see [Waits.Patient].
func (s *stepper) patience() time.Duration {
	switch {
	case !s.anyFaultActive():
		return s.test.RecoverWithin + 4*s.test.OpTimeout
	case s.stalled: // The system does not serve under these faults.
		return s.test.OpTimeout
	}
	return s.reaction()
}

// reaction returns the time in which the system has to react to a fault.
func (s *stepper) reaction() time.Duration {
	if s.patient {
		return s.test.RecoverWithin + 4*s.test.OpTimeout
	}
	return max(4*s.test.OpTimeout, 3*s.slowest)
}

// poll reports whether a condition was met within the patience.
func (s *stepper) poll(ctx context.Context, met func() bool) bool {
	began := s.now()
	ok := s.thinned(ctx, began+int64(s.patience()), met)
	if ok {
		s.slowest = max(s.slowest, time.Duration(s.now()-began))
	}
	return ok
}

// thinned reports whether a condition was met by the time end. A long wait slows the load down; see [recovery.pace].
func (s *stepper) thinned(ctx context.Context, end int64, met func() bool) (ok bool) {
	s.delay.heldSince.Store(s.now() + int64(2*s.test.OpTimeout))
	defer s.delay.heldSince.Store(history.Never)

	_ = s.waitFor(ctx, polling{}, func() bool {
		ok = met()
		return ok || s.now() >= end
	})
	return ok
}

// expect records the first wait that was in vain, and returns met.
func (s *stepper) expect(met bool, otherwise string) bool {
	if !met {
		s.missed.CompareAndSwap(nil, &otherwise)
		s.stalled = true
		s.stuck = !s.anyFaultActive()
	}
	return met
}

// mostAwaitedWrites bounds the wait for a fault that only a rare event triggers.
const mostAwaitedWrites = 350

// A wait for several writes lasts up to usualWrites, and up to slowWrites while more are being acknowledged.
const (
	usualWrites = 5 * time.Second
	slowWrites  = 30 * time.Second
)

// await waits for a condition, and notes if it was not met in time.
func (s *stepper) await(ctx context.Context, c Condition) {
	switch c {
	case Serves:
		s.awaitService(ctx)
	case Underway: // The injection has waited for it.
	case Elected:
		s.awaitElection(ctx)
	case Hit: // The fault's own evidence shows whether it took effect.
		s.traffic.count(s.now())
		s.poll(ctx, func() bool {
			s.bursts.begin(s.now())
			e := s.latest
			return e == nil || e.proved.Load() || e.ended.Load() || s.traffic.acknowledged() > mostAwaitedWrites
		})
	case ReadBack:
		s.traffic.readBack(s.spared())
		s.poll(ctx, func() bool { return s.traffic.unread() == 0 })
		s.expect(s.traffic.endReadBack(), "no key could be read back")
	case Agreed:
		compares := s.test.Quiet != nil && s.test.Quiet.MustConverge
		if s.awaitService(ctx) && compares && s.faults.activity.inForce.Load() == 0 {
			s.quiet.compare(ctx)
		}
	default:
		s.awaitWrites(ctx, c.writes())
	}
}

// awaitService waits for the condition [Serves], and reports whether it was met.
func (s *stepper) awaitService(ctx context.Context) bool {
	rejoining := func(e *episode) bool { return e.mayHeal.Load() && !e.done.Load() }
	if !s.anyFaultActive() { // A node may need its peers to become ready. Test.StartTimeout bounds this wait.
		s.thinned(ctx, history.Never, func() bool { return !slices.ContainsFunc(s.episodes.all(), rejoining) })
	}
	return s.awaitWrites(ctx, 1)
}

// awaitWrites requires one write, and then waits for the others for as long as the system makes progress. It
// reports whether there was one.
func (s *stepper) awaitWrites(ctx context.Context, writes int) bool {
	s.traffic.count(s.now())
	s.bursts.begin(s.now())
	reached := func(n int) bool { return s.traffic.acknowledged() >= n || s.quiet.exhausted.Load() }
	if !s.expect(s.poll(ctx, func() bool { return reached(1) }), "no write was acknowledged") {
		return false
	}

	began := s.now()
	extendBurst := func() { s.bursts.begin(s.now()) }
	_ = s.waitFor(ctx, polling{afterPause: extendBurst}, func() bool {
		return reached(writes) || s.now() >= began+int64(usualWrites)
	})

	longest := slowWrites
	if s.patient {
		longest = 3 * slowWrites
	}
	for !s.test.ShortWaits && !reached(writes) {
		count := s.traffic.acknowledged()
		shortfall := fmt.Sprintf("only %d of %d writes were acknowledged", count, writes)
		if s.now() >= began+int64(longest) { // The system serves, so the later steps are still useful.
			s.missed.CompareAndSwap(nil, &shortfall)
			break
		}
		s.bursts.begin(s.now())
		if !s.expect(s.poll(ctx, func() bool { return reached(count + 1) }), shortfall) {
			break
		}
	}
	return true
}

func (s *stepper) awaitElection(ctx context.Context) {
	if !s.expect(s.leader != nil && s.leader.err == nil, "no leader was found") {
		return
	}
	others := slices.DeleteFunc(s.spared(), func(n int) bool { return n == s.leader.leader })
	began, asked := s.now(), s.now()
	elected := s.poll(ctx, func() bool {
		if s.now()-asked < max(int64(leaderPoll)/2, (s.now()-began)/20) {
			return false
		}
		asked = s.now()
		leader, err := s.leaders.leaderAmong(ctx, others, stateAsk)
		if err == nil {
			s.leaders.observe(leader, asked, s.now())
		}
		return err == nil
	})
	s.expect(elected, "no other node became the leader")
}
