package harness

import (
	"context"
	"fmt"
	"slices"

	"github.com/assay-chaos/assay/harness/history"
)

// This file restarts the nodes that have stopped themselves, as a supervisor would; see [Crash.Fenced].

// fencedNodes returns the members that have stopped themselves, are still down, and are not held down by a fault.
func (in *injector) fencedNodes(ctx context.Context) (nodes []int) {
	crashes, _ := in.crashes.all(ctx) // the run manifest reports the error
	waiting := map[int]bool{}
	for _, c := range crashes {
		waiting[c.Node] = c.Fenced != "" && in.crashes.fences.started(c.Node, in.now()) != history.Never
	}
	for _, n := range in.roster.members() {
		if !waiting[n] {
			continue
		}
		if s, err := in.status(ctx, n); err == nil && !s.Up {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// revive starts the fenced nodes, and returns them. One that another fault still affects may stop again.
func (in *injector) revive(ctx context.Context) []int {
	nodes := in.fencedNodes(ctx)
	for _, n := range nodes {
		end := in.crashes.fences.begin(history.Fault{Nodes: []int{n}, Start: in.now()}, Kills, in.roster.members())
		if err := in.step(ctx, func(ctx context.Context) error { return in.world.Start(ctx, n) }); err != nil {
			in.warn("node %d stopped itself under a fault, and could not be restarted: %s", n, in.errorText(err))
		}
		end(in.now())
	}
	in.epochs.advance(nodes)
	return nodes
}

// reviveAfter ends the fences of an episode that was just undone, and revives the nodes.
func (in *injector) reviveAfter(ctx context.Context, e *episode) {
	now := in.now()
	e.endFence(now)
	var fences []Fence
	for _, n := range in.roster.members() {
		if fence := in.crashes.fences.of(n, now, in.test.ForbiddenFences); fence != "" {
			fences = append(fences, fence)
		}
	}
	if slices.Contains(fences, FenceClock) {
		in.grace.Store(&gracePeriod{e.faultID(), now + skewGrace})
	}
	if fences != nil { // otherwise asking a container engine would only delay the run
		e.revived = in.revive(ctx)
	}
}

// gracePeriod is the [skewGrace] of a fault.
type gracePeriod struct {
	fault int
	end   int64
}

// reviveLate revives the nodes that stopped in the latest grace period, if that ends by the given time.
func (in *injector) reviveLate(ctx context.Context, by int64) {
	g := in.grace.Load()
	if g == nil || g.end >= by || !in.grace.CompareAndSwap(g, nil) {
		return
	}
	if in.world.Cooperative() && in.fencedNodes(ctx) == nil {
		return // a task would change the schedule
	}
	in.spawn(in.faultCtx, func(ctx context.Context) {
		nodes := in.revive(context.WithoutCancel(ctx))
		in.ready.awaitRejoin(ctx, nodes, g.fault, in.now(), in.now(), in.outage.lastEnded)
	})
}

// verifyEffect is verify for a fault in force. The clock of a node that has stopped itself cannot be read, so the exit
// is the evidence.
func (in *injector) verifyEffect(ctx context.Context, e *episode, prove verification) (string, error) {
	evidence, err := in.verify(ctx, e, prove)
	if err == nil || !e.Traits.Any(SkewsClock|SkewsTimers) {
		return evidence, err
	}
	crashes, _ := in.crashes.all(ctx) // the run manifest reports the error
	for _, c := range crashes {
		if c.Fenced == FenceClock && slices.Contains(e.injected.Nodes(), c.Node) && c.At-in.start >= e.started {
			return fmt.Sprintf("n%d stopped itself while its clock was skewed", c.Node), nil
		}
	}
	return evidence, err
}
