package harness

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A Retargeter adapts a fault to nodes that have stopped for good; see [Crash.Damaged].
type Retargeter interface {
	// Avoid returns the faults that can replace f, in order of preference, and whether f needs a
	// replacement. Stopped are some of its nodes, and live are those that can stand in for the first
	// of them. A fault that needs a replacement and has none is skipped.
	Avoid(f Fault, stopped, live []int) (replacements []Fault, needed bool)
}

// placements are the faults of the episodes that have begun. Planned faults do not conflict with each other, but a
// replacement may, and then one of the two waits.
type placements struct {
	mu        sync.Mutex
	byEpisode map[int]placement
}

type placement struct {
	fault    Fault // nil: the episode was skipped
	replaced bool
}

func (p *placements) of(episode int) placement {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.byEpisode[episode]
}

// place records the fault of an episode, unless that has to wait for another episode.
func (f *faults) place(episode int, p placement) bool {
	f.placed.mu.Lock()
	defer f.placed.mu.Unlock()
	for i, other := range f.placed.byEpisode {
		unplanned := (p.replaced || other.replaced) && p.fault != nil && other.fault != nil
		if unplanned && !f.episodes[i].done.Load() && apart(p.fault, other.fault) {
			return false
		}
	}
	if f.placed.byEpisode == nil {
		f.placed.byEpisode = map[int]placement{}
	}
	f.placed.byEpisode[episode] = p
	return true
}

// placePoll is how often an episode looks for a free node.
const placePoll = 50 * time.Millisecond

// awaitPlace waits until the fault of an episode, or a replacement on live nodes, can begin. It
// reports false if the run ends first.
func (r *run) awaitPlace(ctx context.Context, i int, f Fault) bool {
	for {
		candidates, replaced := r.replacements(ctx, r.test.Faults[i].Retarget, f)
		if !replaced {
			candidates = []Fault{f}
		} else if len(candidates) == 0 {
			return r.faults.place(i, placement{replaced: true})
		}
		for _, c := range candidates {
			if r.faults.place(i, placement{c, replaced}) {
				return true
			}
		}
		if r.world.Sleep(ctx, placePoll) != nil {
			return false
		}
	}
}

// replacements is [Retargeter.Avoid] for the present state of the nodes.
func (r *run) replacements(ctx context.Context, with Retargeter, f Fault) ([]Fault, bool) {
	if with == nil {
		return nil, false
	}
	all := r.stoppedForGood(ctx)
	stopped := slices.DeleteFunc(slices.Clone(all), func(n int) bool { return !slices.Contains(f.Nodes(), n) })
	if len(stopped) == 0 {
		return nil, false
	}
	role := RoleOf(r.roster.roles, stopped[0]).Name
	return with.Avoid(f, stopped, slices.DeleteFunc(slices.Clone(r.roster.members()), func(n int) bool {
		return slices.Contains(all, n) || RoleOf(r.roster.roles, n).Name != role
	}))
}

// stoppedForGood returns the nodes that are down because they rejected their damaged files.
func (r *run) stoppedForGood(ctx context.Context) (nodes []int) {
	if !slices.ContainsFunc(r.test.Faults, func(e Episode) bool { return e.Traits.Any(OnFiles) }) {
		return nil // asking a container engine would only delay the fault
	}
	crashes, _ := r.world.Crashes(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if !c.Damaged || slices.Contains(nodes, c.Node) {
			continue
		}
		if s, err := r.status(ctx, c.Node); err == nil && !s.Up {
			nodes = append(nodes, c.Node)
		}
	}
	return nodes
}
