package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	leaderAsk      = 500 * time.Millisecond // timeout of one poll; doubles while most nodes exceed it
	leaderPoll     = 50 * time.Millisecond
	leaderPatience = 10 * time.Second // for an election to end, unless Test.RecoverWithin is longer
)

// election is the result of an episode's search for its target node.
type election struct {
	leader int
	err    error // why no node was found
	reused bool  // an earlier episode found the node, which may no longer lead
}

// targeter selects the nodes of an episode when it begins; see [Aim] and [Retargeter].
type targeter struct {
	*env
	roster   *roster
	episodes *episodeList
	leaders  *leaders

	placing sync.Mutex // makes the search for a conflict and the placement one step
}

// aim returns the fault of an episode that is about to begin, and its description. The fault is nil if no leader or no
// live target was found.
func (t *targeter) aim(ctx context.Context, e *episode) (Fault, string) {
	if e.Aim != nil {
		e.election.Store(t.elect(ctx, e.Aim, t.patience(e)))
	}
	if f, detail := e.aimed(t.secrets); f == nil || !t.awaitPlace(ctx, e, f) {
		return nil, detail
	}
	return e.aimed(t.secrets)
}

// patience returns how long an episode waits for the node of its aim.
func (t *targeter) patience(e *episode) time.Duration {
	changesByItself := e.Aim.Target() == leaderState || e.Aim.State == Follower
	switch {
	case !e.Aim.Optional:
		return max(leaderPatience, t.test.RecoverWithin)
	case e.Traits.Any(Operates) && !changesByItself: // The wait would hold up the action that leads to that state.
		return 0
	}
	return leaderPatience
}

// elect waits until the nodes have a leader, or a node in the aim's state, unless one was found for the aim before.
func (t *targeter) elect(ctx context.Context, a *Aim, patience time.Duration) *election {
	for _, e := range t.episodes.all() {
		if found := e.election.Load(); found != nil && found.err == nil && e.Aim.ID == a.ID {
			if !a.covers(found.leader) {
				return &election{err: fmt.Errorf("n%d is no member any more", found.leader)}
			}
			return &election{leader: found.leader, reused: true}
		}
	}
	var nodes []int
	for n := range a.Faults {
		if a.covers(n) {
			nodes = append(nodes, n)
		}
	}
	return t.search(ctx, a, nodes, patience)
}

// electLeader waits until the members have a leader.
func (t *targeter) electLeader(ctx context.Context) *election {
	a := &Aim{Faults: make([]Fault, t.world.Nodes()+t.world.Spares())}
	if slices.Contains(declaredStates(t.world.System()), leaderState) {
		a.State = leaderState
	}
	return t.search(ctx, a, t.roster.members(), max(leaderPatience, t.test.RecoverWithin))
}

// search polls some nodes, in ascending order, until it finds the one that an aim selects.
func (t *targeter) search(ctx context.Context, a *Aim, nodes []int, patience time.Duration) *election {
	if err := a.Check(t.world.System()); err != nil {
		return &election{err: err}
	}
	limit := leaderAsk
	for end := t.now() + int64(patience); ; {
		askedAt := t.now()
		leader, err := t.leaders.find(ctx, a, nodes, limit)
		if err == nil && a.Target() == leaderState {
			t.leaders.observe(leader, askedAt, t.now())
		}
		if errors.Is(err, errFewAnswers) {
			limit = min(2*limit, leaderPatience)
		}
		if err == nil || t.now() >= end || t.world.Sleep(ctx, leaderPoll) != nil {
			return &election{leader: leader, err: err}
		}
	}
}

// find looks once for the node that an aim selects.
func (l *leaders) find(ctx context.Context, a *Aim, nodes []int, limit time.Duration) (int, error) {
	if a.State == "" {
		return pollLeader(ctx, l.world, l.world.System().(Led), len(a.Faults), nodes, limit)
	}
	found, err := l.inState(ctx, a.State, nodes, limit)
	if len(found) == 0 {
		return 0, because(errors.New("no node was in that state"), err)
	}
	return found[a.Choice%uint32(len(found))], nil
}

// errFewAnswers means that a slow system, or a slow world, needs more time to name its leader.
var errFewAnswers = errors.New("most nodes did not name a leader")

// because adds a cause to an error, if there is one.
func because(err, cause error) error {
	if cause == nil {
		return err
	}
	return fmt.Errorf("%w: %w", err, cause)
}

// placement is the fault that an episode begins with. Planned faults do not conflict with each other, but a
// replacement may, and then one of the two waits.
type placement struct {
	fault    Fault // nil: the episode was skipped
	replaced bool
}

// place records the fault of an episode, unless that has to wait for another episode.
func (t *targeter) place(e *episode, p placement) bool {
	t.placing.Lock()
	defer t.placing.Unlock()
	for _, other := range t.episodes.all() {
		q := other.placement.Load()
		if q == nil || other.done.Load() {
			continue
		}
		unplanned := (p.replaced || q.replaced) && p.fault != nil && q.fault != nil
		if unplanned && apart(p.fault, q.fault) {
			return false
		}
	}
	e.placement.Store(&p)
	return true
}

// placePoll is how often an episode looks for a free node.
const placePoll = 50 * time.Millisecond

// awaitPlace waits until the fault of an episode, or a replacement on live nodes, can begin. It
// reports false if the run ends first.
func (t *targeter) awaitPlace(ctx context.Context, e *episode, f Fault) bool {
	for {
		candidates, replaced := t.replacements(ctx, e.Retarget, f)
		if !replaced {
			candidates = []Fault{f}
		} else if len(candidates) == 0 {
			return t.place(e, placement{replaced: true})
		}
		for _, c := range candidates {
			if t.place(e, placement{c, replaced}) {
				return true
			}
		}
		if t.world.Sleep(ctx, placePoll) != nil {
			return false
		}
	}
}

// replacements is [Retargeter.Avoid] for the present state of the nodes.
func (t *targeter) replacements(ctx context.Context, with Retargeter, f Fault) ([]Fault, bool) {
	if with == nil {
		return nil, false
	}
	all := t.stoppedForGood(ctx)
	stopped := slices.DeleteFunc(slices.Clone(all), func(n int) bool { return !slices.Contains(f.Nodes(), n) })
	if len(stopped) == 0 {
		return nil, false
	}
	role := RoleOf(t.roster.roles, stopped[0]).Name
	return with.Avoid(f, stopped, slices.DeleteFunc(slices.Clone(t.roster.members()), func(n int) bool {
		return slices.Contains(all, n) || RoleOf(t.roster.roles, n).Name != role
	}))
}

// stoppedForGood returns the nodes that are down because they rejected their damaged files.
func (t *targeter) stoppedForGood(ctx context.Context) (nodes []int) {
	if !t.episodes.have(OnFiles) {
		return nil // asking a container engine would only delay the fault
	}
	crashes, _ := t.world.Crashes(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if !c.Damaged || slices.Contains(nodes, c.Node) {
			continue
		}
		if s, err := t.status(ctx, c.Node); err == nil && !s.Up {
			nodes = append(nodes, c.Node)
		}
	}
	return nodes
}
