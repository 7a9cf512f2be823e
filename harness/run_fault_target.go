package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Led is a System with a leader or primary that faults can target.
type Led interface {
	System
	// Leader returns the leader according to the given node, or a negative number if that node knows
	// of none. It must not contact other nodes.
	//
	// A node that returns an error has no vote, which suits one that knows only that it does not lead.
	// A node that knows the leader by an identifier of the system returns [LeaderIDs] as the error.
	Leader(ctx context.Context, w World, node int) (int, error)
}

// CheckLed returns an error if s does not implement [Led].
func CheckLed(s System) error {
	if _, ok := s.(Led); !ok {
		return fmt.Errorf("%q does not report its leader: use a different target, such as a node, "+
			"a role or one of the subject file's states, or add the key leader to the subject file; "+
			"in Go, implement harness.Led", s.Name())
	}
	return nil
}

// Aim makes an [Episode] target the node that is the leader, or is in some other state, when the
// episode begins.
type Aim struct {
	// ID is shared by episodes that target the same node: the leader when the first of them began.
	ID string
	// Faults[i] is injected if node i is selected. It is nil if node i cannot be.
	Faults []Fault
	// State, if not empty, selects a running node in that state instead of the leader; see [StatesOf].
	State string
	// Choice decides among several nodes in the State.
	Choice uint32
	// Optional skips the episode as idle if no node is selected within 10 s, or at once if it is an action for a state
	// that the system defines.
	Optional bool
}

// Target returns the word for the selected node: "leader", or the state.
func (a *Aim) Target() string { return cmp.Or(a.State, leaderState) }

// Check returns an error if the system cannot report the node that the aim selects.
func (a *Aim) Check(s System) error {
	switch {
	case a.State == "", a.State == Follower && !slices.Contains(StatesOf(s), Follower):
		return CheckLed(s)
	case !slices.Contains(StatesOf(s), a.State):
		return fmt.Errorf("%q has no state %q: add it to the key states of the subject file; in Go, "+
			"implement harness.StateSystem", s.Name(), a.State)
	}
	return nil
}

// Candidates returns the faults from which the episode selects one.
func (e Episode) Candidates() []Fault {
	if e.Aim == nil {
		return []Fault{e.Fault}
	}
	return slices.DeleteFunc(slices.Clone(e.Aim.Faults), func(f Fault) bool { return f == nil })
}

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

func (a *Aim) covers(node int) bool { return node < len(a.Faults) && a.Faults[node] != nil }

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
