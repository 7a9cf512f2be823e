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

// quietPoll is the first interval at which a quiet check polls. Later intervals grow.
const quietPoll = 10 * time.Millisecond

// quiet is the state of Test.Quiet. The task that dispatches the episodes performs the checks.
type quiet struct {
	*env
	roster   *roster
	delay    *planDelay
	bursts   *bursts
	replicas *replicaReader

	paused    atomic.Bool // no operation may begin
	missed    atomic.Bool // the run must end
	exhausted atomic.Bool // the generator has no more operations

	skipService bool // only the dispatching task uses it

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

// note passes an invocation or a completion to the quiet checks.
func (q *quiet) note(s *slot, done bool) {
	if q.test.Quiet == nil {
		return
	}
	op := &s.op
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.keys == nil {
		q.keys = map[int32]bool{}
	}
	writes := s.writes()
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

// check performs a quiet check if all members are up, and postpones the plan by its length.
func (q *quiet) check(ctx context.Context) {
	if !q.membersUp(ctx) {
		return
	}

	from := q.now()
	q.delay.heldSince.Store(from)
	if q.awaitAgreement(ctx) && q.awaitService(ctx) {
		// The wait for service has made writes, on which the replicas must also agree.
		q.awaitAgreement(ctx)
	}

	q.delay.heldSince.Store(history.Never)
	q.delay.late.Add(q.now() - from)
	q.paused.Store(q.missed.Load())
}

// compare performs the first wait of a check.
func (q *quiet) compare(ctx context.Context) {
	if q.membersUp(ctx) {
		q.awaitAgreement(ctx)
		q.paused.Store(q.missed.Load())
	}
}

func (q *quiet) membersUp(ctx context.Context) bool {
	return !slices.ContainsFunc(q.roster.members(), func(node int) bool {
		s, err := q.status(ctx, node)
		return err != nil || !s.Up
	})
}

// poll polls until met reports true or the time end has come. It reports whether the wait was cut short
// instead, because the run is ending or a member is down.
func (q *quiet) poll(ctx context.Context, end int64, met func() bool) (cutShort bool) {
	err := q.waitFor(ctx, polling{every: quietPoll, slowest: time.Second}, func() bool {
		began := q.now()
		if met() {
			return true
		}
		cutShort = ctx.Err() != nil || q.lost() != nil || !q.membersUp(ctx)
		return cutShort || q.test.Zones.timeOfPoll(began, q.now()) >= end
	})
	return cutShort || err != nil
}

// endWait records a wait, and ends the run if it is Missed.
func (q *quiet) endWait(w QuietWait) {
	w.To = q.now()
	q.locked(func() { q.waits = append(q.waits, w) })
	q.missed.Store(w.Missed)
}

// awaitAgreement stops the load until the replicas agree on the keys that were used since they were last compared.
// It reports whether the check continues.
func (q *quiet) awaitAgreement(ctx context.Context) bool {
	if q.skipConvergence {
		return true
	}
	q.paused.Store(true)
	var keys []string
	q.locked(func() {
		for _, key := range slices.Sorted(maps.Keys(q.keys)) {
			keys = append(keys, q.env.keys()[key])
		}
		if !q.test.stepped() { // whose restarts may damage any key
			clear(q.keys)
		}
	})
	from, bound := q.now(), max(q.test.Settle, q.test.RecoverWithin)
	if !q.test.Quiet.MustConverge && q.test.stepped() && !q.world.Cooperative() {
		bound = min(bound, 4*q.test.OpTimeout) // The replicas may never agree.
	}

	var err error
	waiting := false
	// Operations may be in flight for one more timeout.
	cutShort := q.poll(ctx, from+int64(q.test.OpTimeout+bound), func() bool {
		if waiting { // one key is much cheaper to poll than all
			var first []string
			if first, err = q.replicas.unsettledKeys(ctx, keys[:1]); len(first) > 0 {
				return false
			}
		}
		keys, err = q.replicas.unsettledKeys(ctx, keys)
		waiting = len(keys) > 0
		return !waiting || errors.Is(err, errors.ErrUnsupported)
	})
	// Replicas that cannot be read are no evidence. If their node is stuck, the wait for service shows it.
	missed := waiting && !cutShort && err == nil && q.test.Quiet.MustConverge
	q.locked(func() { q.skipConvergence = waiting && !cutShort })
	q.endWait(QuietWait{From: from, Missed: missed})
	return !cutShort && !missed
}

// awaitService runs the load until every member has served an operation, and one write was served. It reports whether
// the check continues.
func (q *quiet) awaitService(ctx context.Context) bool {
	from := q.now()
	if q.skipService || q.test.RecoverWithin == 0 || q.exhausted.Load() {
		return false
	}
	q.locked(func() {
		q.since, q.unserved, q.refused = from, map[int]bool{}, false
		for _, node := range q.roster.serving() {
			q.unserved[node] = true
		}
		if q.writes {
			q.unserved[anyWrite] = true
		}
		q.paused.Store(false)
	})
	q.delay.heldSince.Store(from) // see recovery.pace
	q.bursts.begin(from)
	// The evidence against a node is a call that fails after the bound.
	end := from + int64(q.test.RecoverWithin+2*q.test.OpTimeout+slowestPace)
	var served, refused bool
	cutShort := q.poll(ctx, end, func() bool {
		q.locked(func() { served, refused = len(q.unserved) == 0, q.refused })
		return served || q.exhausted.Load()
	}) || q.exhausted.Load()
	q.locked(func() { q.unserved = nil })
	q.skipService = !served && !cutShort
	q.endWait(QuietWait{From: from, Loaded: true, Missed: q.skipService && refused && q.test.Quiet.MustServe})
	return served
}

// settlingSince returns the time from which the replicas have been left alone, given when the clients stopped.
func (q *quiet) settlingSince(stopped int64) int64 {
	if w := (&Account{QuietWaits: q.recorded()}).MissedWait(); w != nil && !w.Loaded {
		return w.From
	}
	return stopped
}
