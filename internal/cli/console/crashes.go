package console

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/ctxwait"
)

// This file handles nodes that have exited without a typed fault, which the runner therefore cannot heal.

// readyInterval is the pause between two checks of a starting node.
const readyInterval = 100 * time.Millisecond

// hasCrashed reports whether a member is down although no active fault can have stopped it.
func (c *Console) hasCrashed(ctx context.Context, node int) bool {
	if c.cluster.hasLeft(node) || c.cluster.isUp(ctx, node) {
		return false
	}

	// A fault that names no node has chosen its own.
	mayHaveStopped := func(f *fault) bool { return f.names(node) || !slices.ContainsFunc(c.cluster.known(), f.names) }
	return !slices.ContainsFunc(c.faults.active(), mayHaveStopped)
}

// reportCrashes keeps a crash from passing unnoticed beside claims that hold.
func (c *Console) reportCrashes(ctx context.Context) {
	for _, node := range c.cluster.known() {
		if c.hasCrashed(ctx, node) && ctx.Err() == nil {
			c.printf(`%s has exited although no fault stopped it: "restart %[1]s" starts it again.`, nodeName(node))
		}
	}
}

func (c *Console) restart(ctx context.Context, args []string) error {
	node, err := c.node(args[0])
	if err != nil {
		return err
	}
	if !c.hasCrashed(ctx, node) {
		return c.heal(ctx, args)
	}

	if err := c.cluster.start(ctx, node); err != nil {
		return fmt.Errorf("restart %s: %w", nodeName(node), err)
	}
	c.printf("%s is running again", nodeName(node))
	return nil
}

// start starts a node's process, and waits until the node is ready.
func (c *cluster) start(ctx context.Context, node int) error {
	ctx, cancel := c.world.Timeout(ctx, harness.DefaultStartTimeout)
	defer cancel()

	if err := c.world.Start(ctx, node); err != nil {
		return err
	}
	checker, ok := c.world.(harness.ReadyChecker)
	if !ok {
		return nil
	}

	for {
		err := checker.Ready(ctx, node)
		switch {
		case err == nil, errors.Is(err, errors.ErrUnsupported):
			return nil
		case !ctxwait.Sleep(ctx, readyInterval):
			return fmt.Errorf("it is not ready: %w", err)
		case !c.isUp(ctx, node):
			return errors.New("it has exited again")
		}
	}
}
