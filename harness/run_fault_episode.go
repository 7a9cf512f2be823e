package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/redact"
)

// episode is an [Episode] and its progress in a run. One task at a time executes it, and others read the atomic fields.
type episode struct {
	Episode               // as planned
	length  time.Duration // For, cut off at the end of the fault phase

	late      atomic.Pointer[int64]     // by how much it was delayed; nil: it was not launched
	election  atomic.Pointer[election]  // nil: it has not looked for the node of its Aim
	placement atomic.Pointer[placement] // nil: it has no targets yet
	triggered atomic.Pointer[Episode]   // the episode that resulted from a [Triggered]
	id        atomic.Pointer[int]       // of its fault in the history; nil: it has not begun
	due       atomic.Int64              // when it should end; 0: it has not begun
	extended  atomic.Int64              // see PlannedFault.Extended
	lasted    atomic.Int64              // how long a script has held it; otherwise 0
	released  atomic.Bool               // extended is final
	idle      atomic.Bool               // see PlannedFault.Idle
	lifted    atomic.Bool               // Heal was called; the rest of the healing may wait for an outage to end
	ended     atomic.Bool               // it is healed, or will not begin
	done      atomic.Bool               // it has ended, and the wait for its nodes is over
	readyAt   atomic.Int64              // when that wait ended; 0: it restarted no node

	// Only a step uses these.
	inPlace, proved atomic.Bool // Apply has returned, and so has its verification
	mayHeal, undone atomic.Bool
	disarm          atomic.Pointer[context.CancelFunc]
	window          time.Duration // for its trigger

	// Other tasks may read these once ended is set.
	hits     *DiskHits
	hitsErr  error // why hits is unknown
	applyErr error // why it was not applied or verified
	healing  int64 // when its healing began
	healErr  error // why it was not healed, or that was not verified

	outageErr error // why the actions failed that its healing has led to

	restarted []int // see PlannedFault.Restarted

	// Only the executing task uses these.
	via         World          // see Step.Via; nil: the run's world
	injected    Fault          // Fault, or what an aim, a replacement or a trigger has selected
	started     int64          // when it began
	end         int64          // when it is to be healed, unless it is extended
	longest     time.Duration  // see [leaders.longestHold]
	appliedAt   int64          // when Apply returned
	applied     bool           // Apply succeeded
	verified    bool           // ProveApplied succeeded
	healed      int64          // when Heal succeeded, or history.Never
	endedOutage bool           // its healing has ended a total outage
	endFence    func(at int64) // see [fenceLog.begin]
	revived     []int          // the fenced or stopped nodes that its healing has started
}

// plannedEnd returns the offset into the fault phase at which the episode is planned to end.
func (e *episode) plannedEnd() time.Duration { return e.At + e.length }

// begun reports whether the history has the episode's fault.
func (e *episode) begun() bool { return e.id.Load() != nil }

// faultID returns the ID in the history of an episode that has begun.
func (e *episode) faultID() int { return *e.id.Load() }

// replaced reports whether a planned target had stopped for good.
func (e *episode) replaced() bool {
	p := e.placement.Load()
	return p != nil && p.replaced
}

// release lets a step heal its fault, or stop waiting for its trigger.
func (e *episode) release() {
	e.mayHeal.Store(true)
	if disarm := e.disarm.Load(); disarm != nil {
		(*disarm)()
	}
}

// finish releases everything that waits for the episode.
func (e *episode) finish() {
	e.ended.Store(true)
	e.done.Store(true)
}

// aimed returns the fault and description that [targeter.aim] selected. The fault is nil if no target has been
// found.
func (e *episode) aimed(secrets redact.Secrets) (Fault, string) {
	switch p := e.placement.Load(); {
	case p != nil && p.replaced && p.fault == nil:
		return nil, e.Fault.String() + "; its target has stopped for good"
	case p != nil && p.replaced:
		return p.fault, p.fault.String() + "; a planned target has stopped for good"
	case e.Aim == nil:
		return e.Fault, e.Fault.String()
	}
	switch found := e.election.Load(); {
	case found == nil:
		return nil, "of the " + e.Aim.Target()
	case found.err != nil:
		return nil, "of the " + e.Aim.Target() + "; " + secrets.Text(found.err.Error())
	default:
		f := e.Aim.Faults[found.leader]
		return f, fmt.Sprintf("%s; %s n%d", f, e.Aim.Target(), found.leader)
	}
}

// episodeList holds the episodes of a run. It only grows, and is safe for concurrent use.
type episodeList struct {
	mu   sync.Mutex
	list []*episode
}

// add appends an episode that is to stay in force for length.
func (l *episodeList) add(plan Episode, length time.Duration) *episode {
	e := &episode{Episode: plan, length: length, healed: history.Never}
	if plan.Step != nil && plan.Traits.Any(Kills) {
		e.Traits |= Brief
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, e)
	return e
}

// all returns the episodes so far, in the order in which they were added. The caller must not modify the slice.
func (l *episodeList) all() []*episode {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.list
}

// have reports whether some episode has one of the traits.
func (l *episodeList) have(traits Traits) bool {
	return slices.ContainsFunc(l.all(), func(e *episode) bool { return e.Traits.Any(traits) })
}

// wasIdle returns [PlannedFault.Idle] for an episode, given the error of [Fault.ProveInForce]. A node
// that serves requests without reading the skewed clock may be using another one, so a clock fault is idle only
// if it overlapped a fault on the clients' links.
func (l *episodeList) wasIdle(e *episode, err error) bool {
	if !errors.Is(err, ErrIdle) {
		return false
	}
	for _, other := range l.all() {
		if other.due.Load() > e.started && StrikesClients(other.Fault) {
			return true
		}
	}
	return !e.Traits.Any(SkewsClock)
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
