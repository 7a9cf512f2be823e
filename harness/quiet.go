package harness

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// QuietChecks suspend the plan whenever all faults are healed and all members are up, so that later writes and faults
// cannot hide a livelock. A check has three waits, each of which ends as soon as its condition is met:
//
//  1. The load stops until the replicas agree, for the longer of Test.Settle and Test.RecoverWithin.
//  2. The load resumes until every member has served an operation and one write has succeeded, for Test.RecoverWithin.
//  3. The load stops again until the replicas agree on those writes.
//
// There is no check before an episode that is Eager or that begins as the previous one ends.
type QuietChecks struct {
	// MustConverge and MustServe make a missed bound end the run. Otherwise the run continues, and omits
	// that kind of wait from then on.
	MustConverge, MustServe bool
}

// QuietWait is one wait of a quiet check; see [QuietChecks].
type QuietWait struct {
	// From and To are nanoseconds on the history's clock.
	From int64 `json:"from"`
	To   int64 `json:"to"`
	// Loaded is true for a wait until the members serve, and false for a wait without load until the replicas agree.
	Loaded bool `json:"loaded,omitempty"`
	// Missed reports that the wait reached its bound and ended the run.
	Missed bool `json:"missed,omitempty"`
}

// MissedWait returns the wait of a quiet check that ended the run, or nil. It may be called on nil.
func (a *Account) MissedWait() *QuietWait {
	if a == nil || len(a.QuietWaits) == 0 || !a.QuietWaits[len(a.QuietWaits)-1].Missed {
		return nil
	}
	return &a.QuietWaits[len(a.QuietWaits)-1]
}

// quietPoll is the first interval at which a quiet check polls. Later intervals grow.
const quietPoll = 10 * time.Millisecond

// quiet is the state of Test.Quiet. The task that dispatches the episodes performs the checks.
type quiet struct {
	paused    atomic.Bool // no operation may begin
	missed    atomic.Bool // the run must end
	exhausted atomic.Bool // the generator has no more operations

	// Only the dispatching task uses these.
	unchecked   []int // the episodes launched since the last check
	skipService bool

	mu              sync.Mutex
	waits           []QuietWait
	skipConvergence bool           // only the dispatching task sets it
	keys            map[int32]bool // named by operations since the replicas were last compared
	writes          bool           // the workload has invoked a write
	since           int64          // when the current wait for service began
	unserved        map[int]bool   // the members that have yet to serve, and anyWrite; nil outside that wait
	refused         bool           // an operation that the wait needs has failed
}

// anyWrite, in quiet.unserved, stands for a write at any node.
const anyWrite = -1

func (q *quiet) locked(f func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	f()
}

func (q *quiet) recorded() (waits []QuietWait) {
	q.locked(func() { waits = slices.Clone(q.waits) })
	return waits
}

// noteQuiet passes an invocation or a completion to the quiet checks.
func (r *run) noteQuiet(s *slot, done bool) {
	if r.test.Quiet == nil {
		return
	}
	q, op := &r.quiet, &s.op
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.keys == nil {
		q.keys = map[int32]bool{}
	}
	writes := !op.F.ReadOnly()
	if s.txn != nil {
		writes = slices.ContainsFunc(s.txn, func(m history.Mop) bool { return !m.F.ReadOnly() })
	}
	q.keys[op.Key], q.writes = true, q.writes || writes
	for _, m := range s.txn {
		q.keys[m.Key] = true
	}
	switch {
	case !done || len(q.unserved) == 0 || op.Call < q.since:
	case op.Served():
		delete(q.unserved, int(op.Node))
		if writes {
			delete(q.unserved, anyWrite)
		}
		q.paused.Store(len(q.unserved) == 0 && !q.skipConvergence)
	case q.unserved[int(op.Node)] || writes && q.unserved[anyWrite]:
		q.refused = true
	}
}

// calmFrom returns the offset into the fault phase at which the unchecked episodes are planned to have ended. It
// reports false if there are none.
func (r *run) calmFrom() (at time.Duration, ok bool) {
	for _, i := range r.quiet.unchecked {
		at = max(at, min(r.test.Faults[i].At+r.test.Faults[i].For, r.test.During))
	}
	return at, len(r.quiet.unchecked) > 0
}

// checkQuietly waits for the unchecked episodes to end, performs a quiet check, and postpones the plan by its length.
func (r *run) checkQuietly(ctx context.Context, begin int64, at time.Duration) {
	q, episodes := &r.quiet, r.quiet.unchecked
	q.unchecked = nil
	r.holdAt(ctx, begin, at, episodes)
	began := slices.ContainsFunc(episodes, func(i int) bool { return r.faults.ids[i].Load() != nil })
	if ctx.Err() != nil || !began || r.ready.timedOut.Load() || !r.membersUp(ctx) {
		return
	}
	from := r.now()
	r.faults.heldSince.Store(from)
	_ = r.awaitAgreement(ctx) && r.awaitService(ctx) && r.awaitAgreement(ctx)
	r.faults.heldSince.Store(history.Never)
	r.faults.late.Add(r.now() - from)
	q.paused.Store(q.missed.Load())
}

func (r *run) membersUp(ctx context.Context) bool {
	return !slices.ContainsFunc(r.roster.members(), func(node int) bool {
		s, err := r.status(ctx, node)
		return err != nil || !s.Up
	})
}

// pollQuietly polls until met reports true or the time end has come. It reports whether the wait was cut short
// instead, because the run is ending or a member is down.
func (r *run) pollQuietly(ctx context.Context, end int64, met func() bool) (cutShort bool) {
	began := r.now()
	for pause := quietPoll; !met(); pause = min(pause*5/4, time.Second) {
		if ctx.Err() != nil || r.lost() != nil || !r.membersUp(ctx) {
			return true
		}
		if r.test.Zones.timeOfPoll(began, r.now()) >= end {
			break
		}
		if r.world.Sleep(ctx, pause) != nil {
			return true
		}
		began = r.now()
	}
	return false
}

// endWait records a wait, and ends the run if it is Missed.
func (r *run) endWait(w QuietWait) {
	w.To = r.now()
	r.quiet.locked(func() { r.quiet.waits = append(r.quiet.waits, w) })
	r.quiet.missed.Store(w.Missed)
}

// awaitAgreement stops the load until the replicas agree on the keys that were used since they were last compared.
// It reports whether the check continues.
func (r *run) awaitAgreement(ctx context.Context) bool {
	q := &r.quiet
	if q.skipConvergence {
		return true
	}
	q.paused.Store(true)
	var keys []string
	q.locked(func() {
		for _, key := range slices.Sorted(maps.Keys(q.keys)) {
			keys = append(keys, r.test.Workload.Keys[key])
		}
		clear(q.keys)
	})
	from, bound := r.now(), max(r.test.Settle, r.test.RecoverWithin)
	var err error
	waiting := false
	// Operations may be in flight for one more timeout.
	cutShort := r.pollQuietly(ctx, from+int64(r.test.OpTimeout+bound), func() bool {
		if waiting { // one key is much cheaper to poll than all
			var first []string
			if first, err = r.unsettledKeys(ctx, keys[:1]); len(first) > 0 {
				return false
			}
		}
		keys, err = r.unsettledKeys(ctx, keys)
		waiting = len(keys) > 0
		return !waiting || errors.Is(err, errors.ErrUnsupported)
	})
	// Replicas that cannot be read are no evidence. If their node is stuck, the wait for service shows it.
	missed := waiting && !cutShort && err == nil && r.test.Quiet.MustConverge
	q.locked(func() { q.skipConvergence = waiting && !cutShort })
	r.endWait(QuietWait{From: from, Missed: missed})
	return !cutShort && !missed
}

// unsettledKeys returns the keys whose replicas differ. If a member cannot be read, it returns all keys.
func (r *run) unsettledKeys(ctx context.Context, keys []string) (differing []string, err error) {
	if len(keys) == 0 {
		return nil, nil
	}
	replicas, err := r.readAll(keys, func(node int) (row []Replica, err error) {
		err = r.step(ctx, func(ctx context.Context) (err error) {
			row, err = r.test.System.Inspect(ctx, r.world, node, keys)
			return err
		})
		return row, err
	})
	for i, key := range keys {
		if err != nil || !agreeOn(replicas, i) {
			differing = append(differing, key)
		}
	}
	return differing, err
}

// awaitService runs the load until every member has served an operation, and one write was served. It reports whether
// the check continues.
func (r *run) awaitService(ctx context.Context) bool {
	q, from := &r.quiet, r.now()
	if q.skipService || r.test.RecoverWithin == 0 || q.exhausted.Load() {
		return false
	}
	q.locked(func() {
		q.since, q.unserved, q.refused = from, map[int]bool{}, false
		for _, node := range r.roster.serving() {
			q.unserved[node] = true
		}
		if q.writes {
			q.unserved[anyWrite] = true
		}
		q.paused.Store(false)
	})
	r.faults.heldSince.Store(from) // see run.pace
	r.bursts.begin(from)
	// The evidence against a node is a call that fails after the bound.
	end := from + int64(r.test.RecoverWithin+2*r.test.OpTimeout+slowestPace)
	var served, refused bool
	cutShort := r.pollQuietly(ctx, end, func() bool {
		q.locked(func() { served, refused = len(q.unserved) == 0, q.refused })
		return served || q.exhausted.Load()
	}) || q.exhausted.Load()
	q.locked(func() { q.unserved = nil })
	q.skipService = !served && !cutShort
	r.endWait(QuietWait{From: from, Loaded: true, Missed: q.skipService && refused && r.test.Quiet.MustServe})
	return served
}

// settlingSince returns the time from which the replicas have been left alone, given when the clients stopped.
func (r *run) settlingSince(stopped int64) int64 {
	if w := (&Account{QuietWaits: r.quiet.recorded()}).MissedWait(); w != nil && !w.Loaded {
		return w.From
	}
	return stopped
}
