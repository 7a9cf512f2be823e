package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Led is a System with a leader or primary that faults can target.
type Led interface {
	System
	// Leader returns the leader according to the given node, or a negative number if that node knows
	// of none. It must not contact other nodes.
	Leader(ctx context.Context, w World, node int) (int, error)
}

// CheckLed returns an error if s does not implement [Led].
func CheckLed(s System) error {
	if _, ok := s.(Led); !ok {
		return fmt.Errorf("%q does not report its leader: implement harness.Led, or use a different target", s.Name())
	}
	return nil
}

// Aim makes an [Episode] target the node that is the leader when the episode begins.
type Aim struct {
	// ID is shared by episodes that target the same node: the leader when the first of them began.
	ID string
	// Faults[i] is injected if node i is the leader. It is nil if node i is not a member.
	Faults []Fault
}

// Candidates returns the faults from which the episode selects one.
func (e Episode) Candidates() []Fault {
	if e.Aim == nil {
		return []Fault{e.Fault}
	}
	return slices.DeleteFunc(slices.Clone(e.Aim.Faults), func(f Fault) bool { return f == nil })
}

const (
	leaderAsk      = 500 * time.Millisecond // bounds one question to one node
	leaderPoll     = 50 * time.Millisecond
	leaderPatience = 10 * time.Second // for an election to end, unless Test.RecoverWithin is longer
)

// election is what an episode has found out about the leader.
type election struct {
	leader int
	err    error // why there is none
}

// aim returns the fault of an episode that is about to begin, and the words for it. The fault is
// nil if no leader was found.
func (r *run) aim(ctx context.Context, i int) (Fault, string) {
	if a := r.test.Faults[i].Aim; a != nil {
		r.faults.elections[i].Store(r.elect(ctx, a))
	}
	return r.aimed(i)
}

// aimed returns what aim has returned, or would have without a leader.
func (r *run) aimed(i int) (Fault, string) {
	e := r.test.Faults[i]
	if e.Aim == nil {
		return e.Fault, e.Fault.String()
	}
	switch found := r.faults.election(i); {
	case found == nil:
		return nil, "of the leader"
	case found.err != nil:
		return nil, "of the leader; " + r.errorText(found.err)
	default:
		f := e.Aim.Faults[found.leader]
		return f, fmt.Sprintf("%s; leader n%d", f, found.leader)
	}
}

// election returns nil for an episode that has not looked for the leader.
func (f *faults) election(i int) *election {
	if f.elections == nil {
		return nil
	}
	return f.elections[i].Load()
}

// elect waits until the nodes have a leader, unless one was found for the aim before.
func (r *run) elect(ctx context.Context, a *Aim) *election {
	for i, e := range r.test.Faults {
		if found := r.faults.election(i); found != nil && found.err == nil && e.Aim.ID == a.ID {
			if !a.covers(found.leader) {
				return &election{err: fmt.Errorf("n%d is no member any more", found.leader)}
			}
			return found
		}
	}
	system := r.world.System()
	if err := CheckLed(system); err != nil {
		return &election{err: err}
	}
	for end := r.now() + int64(max(leaderPatience, r.test.RecoverWithin)); ; {
		leader, err := a.poll(ctx, r.world, system.(Led))
		if err == nil || r.now() >= end || r.world.Sleep(ctx, leaderPoll) != nil {
			return &election{leader, err}
		}
	}
}

func (a *Aim) covers(node int) bool { return node < len(a.Faults) && a.Faults[node] != nil }

// poll asks all members that run. The leader takes itself for it, and so do most of those that
// answer: one that was deposed may not know it yet.
func (a *Aim) poll(ctx context.Context, w World, system Led) (int, error) {
	ctx, cancel := w.Timeout(ctx, leaderAsk)
	defer cancel()
	says := make([]*int, len(a.Faults))
	err := w.All(ctx, len(says), func(ctx context.Context, n int) error {
		if !a.covers(n) {
			return nil
		}
		if s, err := w.Status(ctx, n); err != nil || !s.Up || s.Paused {
			return err
		}
		return guard("Leader", func() error {
			leader, err := system.Leader(ctx, w, n)
			if err == nil {
				says[n] = &leader
			}
			return err
		})
	})
	votes, answers := map[int]int{}, 0
	for _, leader := range says {
		if leader != nil {
			votes[*leader]++
			answers++
		}
	}
	for n, leader := range says {
		if leader != nil && *leader == n && 2*votes[n] > answers {
			return n, nil
		}
	}
	return 0, errors.Join(errors.New("the nodes agreed on none"), err)
}
