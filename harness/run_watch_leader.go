package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness/internal/vote"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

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
	if a := newLeaderAnswer(leader, err); a.Err == nil && !a.KnowsLeader() {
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

// stateAsk bounds one query of a node's state, which may have to run a command.
const stateAsk = 3 * time.Second

// inState returns those of the nodes that run and are in a state, and the errors of the others.
func (l *leaders) inState(ctx context.Context, state string, nodes []int, limit time.Duration) (found []int, err error) {
	w, system := l.world, l.world.System()
	var ask func(ctx context.Context, node int) (bool, error)
	if slices.Contains(declaredStates(system), state) {
		ask = func(ctx context.Context, node int) (bool, error) {
			return system.(StateSystem).InState(ctx, w, node, state)
		}
	} else {
		members := l.roster.members()
		leader, err := pollLeader(ctx, w, system.(Led), members[len(members)-1]+1, members, limit)
		if err != nil {
			return nil, err
		}
		ask = func(_ context.Context, node int) (bool, error) { return node != leader, nil }
	}
	ctx, cancel := w.Timeout(ctx, max(stateAsk, limit))
	defer cancel()
	matches := make([]bool, len(nodes))
	err = w.All(ctx, len(nodes), func(ctx context.Context, i int) error {
		if s, err := w.Status(ctx, nodes[i]); err != nil || !s.Up || s.Paused {
			return err
		}
		return guard("InState", func() error {
			is, err := ask(ctx, nodes[i])
			matches[i] = is && err == nil
			return err
		})
	})
	for i, n := range nodes {
		if matches[i] {
			found = append(found, n)
		}
	}
	return found, err
}

// newLeaderAnswer separates an answer by identifiers from a failure. [Led.Leader] returns both as errors.
func newLeaderAnswer(leader int, err error) vote.Answer {
	if ids, ok := errors.AsType[LeaderIDs](err); ok {
		return vote.Answer{IDs: new(vote.IDs(ids))}
	}
	return vote.Answer{Leader: leader, Err: err}
}

// pollLeader asks the running members among the first size nodes for their leader. The leader must name itself, and a
// majority of the votes must agree, because a deposed leader may still name itself. An error lists the answers.
func pollLeader(ctx context.Context, w World, system Led, size int, members []int, limit time.Duration) (int, error) {
	ctx, cancel := w.Timeout(ctx, limit)
	defer cancel()
	answers := slices.Repeat([]vote.Answer{{Err: errors.New("not asked")}}, size)
	err := w.All(ctx, size, func(ctx context.Context, n int) error {
		if slices.Contains(members, n) {
			answers[n] = askLeader(ctx, w, system, n)
		}
		return nil
	})
	elected, votes := vote.Count(answers)
	if len(elected) == 1 {
		return elected[0], nil
	}
	problem := errors.New("the nodes agreed on none")
	if ctx.Err() != nil && 2*votes < len(members) {
		problem = fmt.Errorf("%w within %s", errFewAnswers, textfmt.Span(limit))
	}
	var each []string
	for n, a := range answers {
		if slices.Contains(members, n) {
			each = append(each, fmt.Sprintf("n%d: %s", n, a))
		}
	}
	return 0, because(fmt.Errorf("%w [%s]", problem, strings.Join(each, "; ")), err)
}

func askLeader(ctx context.Context, w World, system Led, node int) (a vote.Answer) {
	switch s, err := w.Status(ctx, node); {
	case err != nil:
		a.Err = err
	case !s.Up:
		a.Err = errors.New("down")
	case s.Paused:
		a.Err = errors.New("paused")
	default:
		var leader int
		err = guard("Leader", func() (err error) {
			leader, err = system.Leader(ctx, w, node)
			return err
		})
		a = newLeaderAnswer(leader, err)
	}
	return a
}
