package harness

import (
	"context"
	"slices"
	"time"
)

// A Retargeter adapts a fault to nodes that have stopped for good; see [Crash.Damaged].
type Retargeter interface {
	// Avoid returns the faults that can replace f, in order of preference, and whether f needs a
	// replacement. Stopped are some of its nodes, and live are those that can stand in for the first
	// of them. A fault that needs a replacement and has none is skipped.
	Avoid(f Fault, stopped, live []int) (replacements []Fault, needed bool)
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
