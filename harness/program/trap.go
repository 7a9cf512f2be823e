package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/random"
	"github.com/assay-chaos/assay/harness/internal/refuse"
	"github.com/assay-chaos/assay/harness/internal/sites"
	"github.com/assay-chaos/assay/harness/internal/virtual"
)

var _ harness.MomentKiller = (*World)(nil)

// forTraps separates the random numbers of traps from those of the machines, which count their purposes from one.
const forTraps = ^uint64(1)

// A trap waits for one of some nodes to pass a site.
type trap struct {
	pattern harness.SitePattern
	// fires decides whether a pass of a matching site triggers the trap.
	fires func(n *node, s *sites.Counter, now int64) bool
	// holds means that the process stops at the site, so that the caller has to end it.
	holds bool

	matches map[*sites.Counter]bool
	wake    func()
	caught  *harness.SitePass
}

// pass returns the result of machine.Sites.Pass.
func (t *trap) pass(n *node, s *sites.Counter, now int64) (end func()) {
	matches, known := t.matches[s]
	if !known {
		matches = t.pattern.Match(s.Name)
		t.matches[s] = matches
	}
	if t.caught != nil || !matches || !t.fires(n, s, now) {
		return nil
	}
	t.caught = &harness.SitePass{Node: n.id, Site: s.Name, Count: s.ByNode[n.id].Count, At: now}
	if t.holds {
		return t.wake
	}
	n.w.loop.At(now, t.wake)
	return nil
}

// await arms a trap until it catches a node, times out, or ctx ends.
func (w *World) await(ctx context.Context, t *trap, nodes []int, patience time.Duration) error {
	return w.loop.Task(ctx, func(ctx context.Context, task *virtual.Task) error {
		for _, i := range nodes {
			n, err := w.node(i)
			if err != nil {
				return err
			}
			if n.trap != nil {
				return fmt.Errorf("program: a different fault already waits for node %d to pass a site", i)
			}
			n.trap = t
			defer func() { n.trap = nil }()
		}
		limited, cancel := w.Timeout(ctx, patience)
		defer cancel()
		c, err := task.Enter(limited)
		if err != nil {
			return ctx.Err()
		}
		defer task.Leave(c)
		t.matches, t.wake = map[*sites.Counter]bool{}, func() { w.loop.Wake(task) }
		for t.caught == nil && c.Err() == nil {
			task.Park("a node to pass a site")
		}
		if t.caught != nil {
			return nil
		}
		return ctx.Err()
	})
}

// KillAt implements [harness.MomentKiller]. A step of a process lasts until all its goroutines wait.
func (w *World) KillAt(ctx context.Context, nodes []int, at harness.Moment, patience, lease time.Duration) (int, error) {
	point, ok := map[harness.Moment]harness.SitePoint{
		harness.WhileSyncing: harness.BeforeSync,
		harness.WhileSending: harness.BetweenSends,
	}[at]
	if !ok {
		return -1, fmt.Errorf("program: unknown kill moment %q", at)
	}
	if err := refuse.Lease(lease); err != nil {
		return -1, fmt.Errorf("program: %w", err)
	}
	// Initially skip half of the moments. Otherwise the trap would always hit the first of a sequence.
	choosy := w.loop.After(patience / 4)
	t := &trap{pattern: harness.SitePattern(point + "/*"), holds: true, fires: func(_ *node, _ *sites.Counter, now int64) bool {
		return now >= choosy || random.Chance(&w.trapRand, 0.5)
	}}
	err := w.await(ctx, t, nodes, patience)
	if err != nil {
		return -1, err
	}
	for _, n := range nodes {
		err = errors.Join(err, w.Kill(ctx, n, lease))
	}
	if t.caught == nil {
		return -1, err
	}
	return t.caught.Node, err
}

// CrashAt implements [harness.SiteWorld].
func (w *World) CrashAt(ctx context.Context, c harness.SiteTrap) (*harness.SitePass, error) {
	if err := cmp.Or(c.Site.Validate(), c.Loss.Validate(), c.Corrupt.Validate(), refuse.Lease(c.Lease)); err != nil {
		return nil, fmt.Errorf("program: %w", err)
	}
	removes := func(n *node) bool { return !c.Power || c.Loss == harness.LoseAny || n.Exposed(c.Loss) }
	rarity := sites.NewRarity(&w.trapRand, w.cfg.Nodes, w.loop.Now(), c.Patience)
	t := &trap{pattern: c.Site, holds: c.Lag <= 0}
	t.fires = func(n *node, s *sites.Counter, now int64) bool {
		if c.Pass > 0 {
			return s.ByNode[n.id].Count == c.Pass
		}
		return (!c.Rare || random.Chance(&w.trapRand, rarity.Chance(s, now))) && removes(n)
	}
	if err := w.await(ctx, t, c.Nodes, c.Patience); err != nil || t.caught == nil {
		return nil, err
	}
	n := &w.nodes[t.caught.Node]
	if !t.holds {
		passed := n.Status().Incarnation
		if err := w.Sleep(ctx, c.Lag); err != nil {
			return nil, err
		}
		if s := n.Status(); !s.Up || s.Incarnation != passed {
			return nil, fmt.Errorf("program: the process of node %d ended by itself after it had passed %s", n.id, t.caught.Site)
		}
		if !removes(n) {
			return t.caught, w.LosePower(ctx, []int{n.id}, c.Loss, c.Lease) // it waits for something to remove
		}
	}
	if c.Seed != 0 {
		n.SeedCrash(c.Seed)
	}
	if c.Corrupt != "" {
		defer n.FlipBit(c.Corrupt)
	}
	if c.Power {
		n.life.PowerOff(c.Loss, c.Lease)
		return t.caught, nil
	}
	return t.caught, w.Kill(ctx, n.id, c.Lease)
}
