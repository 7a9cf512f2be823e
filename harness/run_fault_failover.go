package harness

import (
	"context"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness/history"
)

// failover is the replacement of a leader that a fault has disabled. The lock of [leaders] guards it.
type failover struct {
	deposed int
	began   int64
	// When another node was found to lead, and when a later write was acknowledged; history.Never until then.
	elected, served int64
}

const (
	// writePatience is the least time that a new leader gets to serve a write. The load may have none left.
	writePatience = 10 * time.Second
	// longestTenure bounds the time for which a new leader serves before the old one returns.
	longestTenure = time.Second
	// holdPoll is the interval at which an extended fault checks whether it can end.
	holdPoll = 20 * time.Millisecond
)

// extends reports whether this run may extend the episode.
func (l *leaders) extends(e *episode) bool {
	return l.polled && l.test.FailoverWithin > 0 && e.Extensible()
}

// longestHold returns how long an episode that begins now may last, if that is longer than planned.
func (l *leaders) longestHold(e *episode) time.Duration {
	if !l.extends(e) {
		return 0
	}
	bound := l.test.FailoverWithin
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case !e.UntilFailover:
		return time.Duration(min(e.FailoverFactor*float64(l.median()), float64(bound)))
	case l.seen.GaveUp:
		return min(2*l.median(), bound)
	}
	return bound
}

// holdVerified keeps a verified fault in force until its planned end, or for up to e.longest if the episode is
// extended. It returns early if the run is stopping.
func (in *injector) holdVerified(ctx context.Context, e *episode) {
	until := max(e.end, e.appliedAt+int64(e.longest))
	var change *failover
	if found := e.election.Load(); found != nil && !found.reused && e.Aim.Target() == leaderState {
		disables := e.UntilFailover || (e.Traits.Any(Partitions|Kills|Pauses) && !StrikesClients(e.injected))
		change = in.leaders.target(found.leader, e.appliedAt, disables)
		defer in.leaders.release(change)
	}

	if in.sleepUntil(ctx, e.end) != nil {
		return
	}
	awaited := e.UntilFailover && change != nil
	if e.UntilFailover && !awaited {
		return
	}

	extend := func() { e.extended.Store(in.now() - e.end) }
	err := in.waitFor(ctx, polling{every: holdPoll, afterPause: extend}, func() bool {
		return in.now() >= until || (awaited && in.leaders.complete(change, in.now()))
	})
	if err == nil && awaited && e.longest > 0 {
		in.leaders.endWait(change)
	}
}

// target counts a fault on the leader. If the fault disables it and the nodes are polled, target begins a failover.
func (l *leaders) target(leader int, at int64, disables bool) *failover {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seen.Targeted++
	if !disables || !l.polled {
		return nil
	}
	f := &failover{deposed: leader, began: at, elected: history.Never, served: history.Never}
	l.pending = append(l.pending, f)
	return f
}

func (l *leaders) release(f *failover) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending = slices.DeleteFunc(l.pending, func(other *failover) bool { return other == f })
}

// complete reports whether the new leader has served for long enough, or has had its time to begin.
func (l *leaders) complete(f *failover, now int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if f.served != history.Never {
		return now-f.served >= min((f.served-f.began)/4, int64(longestTenure))
	}
	return f.elected != history.Never && now-f.elected >= max(f.elected-f.began, int64(writePatience))
}

// endWait records whether a fault has waited in vain.
func (l *leaders) endWait(f *failover) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.seen.GaveUp = l.seen.GaveUp || f.elected == history.Never
}

// withoutDeposed removes the disabled leaders from nodes, because an isolated leader may still name itself.
func (l *leaders) withoutDeposed(nodes []int) []int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(nodes, func(n int) bool {
		return slices.ContainsFunc(l.pending, func(f *failover) bool { return f.deposed == n })
	})
}

// pollDue reports whether a failover needs another poll in order to be timed to within a twentieth.
func (l *leaders) pollDue(last, now int64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.pending, func(f *failover) bool {
		return f.elected == history.Never && 20*(now-last) >= now-f.began
	})
}

// acknowledged notes a successful operation. It reports whether the client should reconnect: an isolated leader that
// keeps serving the clients of other nodes would leave its successor without requests.
func (l *leaders) acknowledged(op *history.Op, txn history.Txn) (reconnect bool) {
	if !l.polled || op.F.ReadOnly() {
		return false
	}
	if txn != nil && !txn.Writes() {
		return false
	}
	server, known := op.Server()
	if !known {
		server = int(op.Node)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range l.pending {
		switch {
		case op.Call < f.elected || f.served != history.Never:
		case server == f.deposed:
			reconnect = reconnect || int(op.Node) != server
		default:
			f.served = op.Return
			l.durations = append(l.durations, time.Duration(f.served-f.began))
		}
	}
	return reconnect
}
