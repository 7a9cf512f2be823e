package harness

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// Leadership is what a run observed of the system's leader.
type Leadership struct {
	// Changes counts the Checks that found a different leader. It is a lower bound.
	Changes int `json:"changes"`
	// Checks is how often a leader was found after the first time. If it is 0, Changes was not measured.
	Checks int `json:"checks"`
	// Polled reports that the nodes were asked throughout the load. In a simulated world that would change the run,
	// so they are asked only when a fault is aimed at the leader.
	Polled bool `json:"polled,omitempty"`
	// Targeted counts the faults that were aimed at the leader and took effect.
	Targeted int `json:"targeted"`
	// Failover is the median time from such a fault until another node led and had served a write, or 0 if that was
	// never measured. It includes the delay of polling.
	Failover time.Duration `json:"failover_ns,omitempty"`
	// GaveUp reports that a fault lasted for all of [Test.FailoverWithin], and no other node became the leader.
	GaveUp bool `json:"gave_up,omitempty"`
}

// leaderState is the state with which a [StateSystem] may report its leader instead of implementing [Led].
const leaderState = "leader"

// The intervals at which the nodes of a real world are asked for their leader.
const (
	calmPoll     = time.Second
	failoverPoll = 100 * time.Millisecond // while a successor is awaited
)

// leaders tracks the leader during a run. The load, the poller and the tasks of the faults share it.
type leaders struct {
	*env
	roster *roster

	polled bool // set before the load begins

	mu        sync.Mutex
	seen      Leadership
	known     bool
	current   int
	askedAt   int64       // when the poll that found current began
	pending   []*failover // of the faults in force
	durations []time.Duration
}

// observe records the result of a poll that lasted from askedAt until now.
func (l *leaders) observe(leader int, askedAt, now int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if askedAt < l.askedAt {
		return // a later poll has overtaken it
	}
	if l.known {
		l.seen.Checks++
		if leader != l.current {
			l.seen.Changes++
		}
	}
	l.known, l.current, l.askedAt = true, leader, askedAt
	for _, f := range l.pending {
		if leader != f.deposed {
			f.elected = min(f.elected, now)
		}
	}
}

// summary returns nil if the run neither polled for a leader nor found one.
func (l *leaders) summary() *Leadership {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.polled && !l.known {
		return nil
	}
	s := l.seen
	s.Polled, s.Failover = l.polled, l.median()
	return &s
}

// median returns the median failover time, or 0. The caller holds the lock.
func (l *leaders) median() time.Duration {
	n := len(l.durations)
	if n == 0 {
		return 0
	}
	slices.Sort(l.durations)
	return (l.durations[(n-1)/2] + l.durations[n/2]) / 2
}

// watch polls the nodes of a real world for their leader, until stop is called.
func (l *leaders) watch(ctx context.Context) (stop func()) {
	if l.world.Cooperative() || l.world.Nodes()+l.world.Spares() < 2 {
		return func() {}
	}
	if s := l.world.System(); s == nil || CheckLed(s) != nil && !slices.Contains(declaredStates(s), leaderState) {
		return func() {}
	}
	l.polled = true
	ctx, stop = context.WithCancel(ctx)
	l.world.Go(ctx, func(ctx context.Context) {
		for limit := leaderAsk; ctx.Err() == nil; {
			askedAt := l.now()
			switch leader, err := l.leaderAmong(ctx, l.withoutDeposed(l.roster.members()), limit); {
			case err == nil && ctx.Err() == nil:
				l.observe(leader, askedAt, l.now())
			case l.now()-askedAt >= int64(limit): // the slow node may be the leader
				limit = min(2*limit, stateAsk)
			}
			for next := l.now() + int64(calmPoll); l.world.Sleep(ctx, failoverPoll) == nil; {
				if l.now() >= next || l.pollDue(askedAt, l.now()) {
					break
				}
			}
		}
	})
	return stop
}

// informed is a system whose nodes abstain if they know of no leader. A promoted replica may serve for a long time
// before the other replicas follow it.
type informed struct{ Led }

func (s informed) Leader(ctx context.Context, w World, node int) (int, error) {
	leader, err := s.Led.Leader(ctx, w, node)
	if a := newLeaderAnswer(leader, err); a.err == nil && !a.knowsLeader() {
		err = errors.New("no leader known")
	}
	return leader, err
}

// leaderAmong asks some nodes once which of them leads.
func (l *leaders) leaderAmong(ctx context.Context, nodes []int, limit time.Duration) (int, error) {
	system := l.world.System()
	if !slices.Contains(declaredStates(system), leaderState) {
		return pollLeader(ctx, l.world, informed{system.(Led)}, l.world.Nodes()+l.world.Spares(), nodes, limit)
	}
	found, err := l.inState(ctx, leaderState, nodes, limit)
	if len(found) != 1 {
		return 0, because(errors.New("no single node was the leader"), err)
	}
	return found[0], nil
}
